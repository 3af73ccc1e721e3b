package io.cusinart.dataflow;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A collection that is divided into partitions, which the workers of a cluster compute and keep.
 * Immutable.
 *
 * <p><b>Evaluation.</b> Nothing runs until {@link #cache} or a terminal operation is called: {@link
 * #collectPartitions}, {@link #aggregate}, {@link #reduce}, {@link #count}, {@link #top}, {@link
 * #stream} or {@link #toList}. Each of them computes the dataset again, from its sources or the
 * last cached dataset. The steps between two shuffles form a <i>stage</i>, which is a job with one
 * task for each partition. The first failure cancels the rest, and is thrown as by {@link
 * ExecutionEngine#mapAll}.
 *
 * <p><b>Functions</b> are sent to the workers like computations, and may run more than once. They
 * must be deterministic, because a lost partition is computed again. If it then differs from the
 * one that was read before, the operation fails with {@link RuntimeFailure.ResultLost}.
 *
 * <p>A reader or a function may <b>reuse an object</b> for the next element, because the operations
 * of this class encode or copy what they keep.
 *
 * <p><b>Keys</b> of {@link #reduceByKey}, {@link #groupBy} and {@link #join} are compared with
 * {@code equals}, and hashed by their content. A key is a string, a primitive's wrapper, a big
 * number, a {@code UUID}, a value of {@code java.time}, an enum, or a record, list or {@code
 * Map.Entry} of these. Null, arrays, records with their own {@code equals} and other classes fail
 * the task.
 *
 * @param <T> type of the elements, which must be serializable where they are shuffled, cached or
 *     returned
 */
public final class Dataset<T> implements AutoCloseable {

  /**
   * A function that can be sent to a worker.
   *
   * @param <A> type of the argument
   * @param <B> type of the result
   */
  @FunctionalInterface
  public interface Mapper<A, B> extends Function<A, B>, Serializable {}

  /**
   * A predicate that can be sent to a worker.
   *
   * @param <A> type of the argument
   */
  @FunctionalInterface
  public interface Filter<A> extends Predicate<A>, Serializable {}

  /**
   * An associative operator that can be sent to a worker.
   *
   * @param <A> type of the operands and the result
   */
  @FunctionalInterface
  public interface Combiner<A> extends BinaryOperator<A>, Serializable {}

  /**
   * A function of two matching elements that can be sent to a worker.
   *
   * @param <A> type of the left element
   * @param <B> type of the right element
   * @param <R> type of the result
   */
  @FunctionalInterface
  public interface Joiner<A, B, R> extends BiFunction<A, B, R>, Serializable {}

  /**
   * A function of a whole partition that can be sent to a worker.
   *
   * @param <A> type of the elements
   * @param <R> type of the result
   */
  @FunctionalInterface
  public interface PartitionFunction<A, R> extends Serializable {
    /**
     * Processes the partition with this index, from 0. The caller closes the stream.
     *
     * @throws Exception any exception fails the task
     */
    R apply(int index, Stream<A> elements, TaskContext task) throws Exception;
  }

  /**
   * A comparator that can be sent to a worker, unlike those that the methods of {@link Comparator}
   * return.
   *
   * @param <A> type of the compared elements
   */
  @FunctionalInterface
  public interface Ordering<A> extends Comparator<A>, Serializable {

    /** Returns the ascending order of a key, which must not be null. */
    static <A, K extends Comparable<? super K>> Ordering<A> by(Mapper<? super A, ? extends K> key) {
      return new Orderings.ByKey<A, K>(requireNonNull(key, "key"));
    }

    /** Returns this order, with its ties in the ascending order of a key. */
    default <K extends Comparable<? super K>> Ordering<A> thenBy(
        Mapper<? super A, ? extends K> key) {
      return new Orderings.Chained<>(this, Ordering.<A, K>by(key));
    }

    @Override
    default Ordering<A> reversed() {
      return new Orderings.Reversed<>(this);
    }
  }

  private final ExecutionEngine engine;
  private final Plan plan;
  private final OptionalInt shufflePartitions;
  private final Optional<JobOptions> options;

  private Dataset(
      ExecutionEngine engine,
      Plan plan,
      OptionalInt shufflePartitions,
      Optional<JobOptions> options) {
    this.engine = requireNonNull(engine, "engine");
    this.plan = plan;
    this.shufflePartitions = shufflePartitions;
    this.options = options;
  }

  /**
   * Returns a dataset of a copy of a collection, in consecutive partitions of about equal size.
   * Each partition is sent with its task, so prefer {@link #read} for large data.
   *
   * @throws IllegalArgumentException if {@code partitions} is less than 1
   */
  public static <T> Dataset<T> of(
      ExecutionEngine engine, Collection<? extends T> elements, int partitions) {
    if (partitions < 1) {
      throw new IllegalArgumentException("partitions must be 1 or more but is " + partitions);
    }
    List<T> all = new ArrayList<>(elements);
    var slices = new ArrayList<List<T>>();
    for (long i = 0; i < partitions; i++) {
      int from = (int) (i * all.size() / partitions);
      int to = (int) ((i + 1) * all.size() / partitions);
      slices.add(new ArrayList<>(all.subList(from, to)));
    }
    return ofSources(engine, slices, new PartitionReaders.OfList<>(), false);
  }

  /**
   * Returns a dataset with one partition for each source, or one empty partition if there is none.
   *
   * @param sources small descriptions of the data. The task of a {@link Target.Located} source
   *     prefers the nodes that have it
   * @param reader opens a source on a worker; its stream is closed after use. Its estimated cost
   *     applies to the whole task
   */
  public static <S, T> Dataset<T> read(
      ExecutionEngine engine, List<S> sources, DistributedComputation<S, Stream<T>> reader) {
    var checked = new PartitionReaders.OfSource<>(requireNonNull(reader, "reader"));
    return sources.isEmpty()
        ? ofSources(engine, List.of(new ArrayList<T>()), new PartitionReaders.OfList<>(), true)
        : ofSources(engine, sources, checked, false);
  }

  private static <S, T> Dataset<T> ofSources(
      ExecutionEngine engine,
      List<S> sources,
      DistributedComputation<S, Stream<T>> reader,
      boolean missing) {
    CallSite site = CallSite.current();
    var input =
        new Plan.Listed(List.copyOf(sources), missing ? Optional.of(site) : Optional.empty());
    return new Dataset<>(
        engine, Plan.of(input, reader, site), OptionalInt.empty(), Optional.empty());
  }

  /** Returns the results of a function of each element. */
  public <R> Dataset<R> map(Mapper<? super T, ? extends R> f) {
    return then(new Steps.Mapping<T, R>(requireNonNull(f, "f")));
  }

  /** Returns the elements that match a predicate. */
  public Dataset<T> filter(Filter<? super T> f) {
    return then(new Steps.Filtering<T>(requireNonNull(f, "f")));
  }

  /** Returns the elements of the streams that a function returns for each element. */
  public <R> Dataset<R> flatMap(Mapper<? super T, ? extends Stream<? extends R>> f) {
    return then(new Steps.FlatMapping<T, R>(requireNonNull(f, "f")));
  }

  /**
   * Returns the elements of the stream that a function returns for each partition. That stream is
   * read after the function has returned, so release resources with {@link Stream#onClose}.
   */
  public <R> Dataset<R> mapPartitions(PartitionFunction<T, Stream<R>> f) {
    return then(new Steps.PartitionMapping<>(requireNonNull(f, "f")));
  }

  private <R> Dataset<R> then(PartitionFunction<T, Stream<R>> step) {
    return derive(plan.then(step, CallSite.current()));
  }

  private <R> Dataset<R> derive(Plan derived) {
    return new Dataset<>(engine, derived, shufflePartitions, options);
  }

  /**
   * Returns this dataset with the number of partitions that all <i>later</i> shuffles produce. By
   * default a shuffle keeps the number of partitions, up to 256. More partitions need less memory
   * each.
   *
   * @throws IllegalArgumentException unless {@code count} is 1 to 65,536
   */
  public Dataset<T> withShufflePartitions(int count) {
    if (count < 1 || count > Shuffle.MAX_REDUCERS) {
      throw new IllegalArgumentException(
          "count must be 1 to " + Shuffle.MAX_REDUCERS + " but is " + count);
    }
    return new Dataset<>(engine, plan, OptionalInt.of(count), options);
  }

  /**
   * Returns this dataset with options for all stages that are run to compute it or a dataset
   * derived from it: a name that precedes those of the stages, a progress bar, and the options of
   * each task.
   *
   * @throws IllegalArgumentException if the options have keys or effectively-once delivery
   */
  public Dataset<T> withJobOptions(JobOptions jobOptions) {
    if (jobOptions.keys().isPresent()
        || jobOptions.tasks().delivery() instanceof Delivery.EffectivelyOnce) {
      throw new IllegalArgumentException(
          "the tasks of a dataset cannot be delivered effectively once; remove the keys from the options");
    }
    return new Dataset<>(engine, plan, shufflePartitions, Optional.of(jobOptions));
  }

  /**
   * Returns one entry for each key, with its values combined in the order of the elements. Values
   * are combined before the shuffle too, so a frequent key is cheap. A task holds the keys of its
   * partition in memory.
   *
   * @param value must not return null, nor must {@code f}
   * @param f receives copies of the values, so it may modify and return one of its arguments
   * @throws RuntimeFailure.Invalid if the numbers of partitions before and after the shuffle have a
   *     product above 250,000
   */
  public <K, V> Dataset<Map.Entry<K, V>> reduceByKey(
      Mapper<? super T, ? extends K> key, Mapper<? super T, ? extends V> value, Combiner<V> f) {
    var step =
        new Steps.Combining<T, K, V>(
            requireNonNull(key, "key"), requireNonNull(value, "value"), requireNonNull(f, "f"));
    return shuffle(List.of(then(step).plan), new PartitionReaders.Reducer<K, V>(f));
  }

  /**
   * Returns one entry for each key, with its elements in their order. A task holds all groups of
   * its partition in memory, so prefer {@link #reduceByKey} where it suffices.
   *
   * @throws RuntimeFailure.Invalid if the shuffle is too wide, as for {@link #reduceByKey}
   */
  public <K> Dataset<Map.Entry<K, List<T>>> groupBy(Mapper<? super T, ? extends K> key) {
    var step = new Steps.Keying<T, K>(requireNonNull(key, "key"));
    return shuffle(List.of(then(step).plan), new PartitionReaders.Grouper<K, T>());
  }

  /**
   * Returns the result of a function for each pair of elements with equal keys: an inner join. A
   * task holds its partition of {@code other} in memory, so that should be the smaller dataset. The
   * result has the options of this dataset, or else those of the other.
   *
   * <p>If the keys of the two sides have no type in common, such as {@code Integer} and {@code
   * Long}, computing the result fails with a message that names both.
   *
   * @throws RuntimeFailure.Invalid if the shuffle is too wide, as for {@link #reduceByKey}
   */
  public <U, K, R> Dataset<R> join(
      Dataset<U> other,
      Mapper<? super T, K> key,
      Mapper<? super U, K> otherKey,
      Joiner<? super T, ? super U, ? extends R> f) {
    var left =
        new Dataset<T>(
            engine,
            plan,
            shufflePartitions.isPresent() ? shufflePartitions : other.shufflePartitions,
            options.or(() -> other.options));
    return left.shuffle(
        List.of(keyedBy(key), other.keyedBy(otherKey)),
        new PartitionReaders.HashJoin<K, T, U, R>(requireNonNull(f, "f")));
  }

  private <K> Plan keyedBy(Mapper<? super T, ? extends K> key) {
    return then(Steps.<T, K>joinKeying(requireNonNull(key, "key"))).plan;
  }

  private <R> Dataset<R> shuffle(List<Plan> sides, DistributedComputation<?, Stream<R>> reducer) {
    CallSite site = CallSite.current();
    return derive(Plan.of(new Shuffle(sides, shufflePartitions, site), reducer, site));
  }

  /**
   * Starts to compute this dataset, and returns a dataset of the stored elements without waiting
   * for them. The workers keep them encoded, in memory or on disk, until the returned dataset is
   * closed. A failure is thrown by the operations that read them.
   */
  public Dataset<T> cache() {
    CallSite site = CallSite.current();
    var input =
        new Plan.Cached(
            Evaluation.store(engine, jobOptions(), plan, site),
            plan.partitions(),
            plan.input().missingInput());
    return derive(Plan.of(input, new PartitionReaders.OfCache<T>(), site));
  }

  /** Returns the results of a function of each partition, in their order. Blocks. */
  public <R> List<R> collectPartitions(PartitionFunction<T, R> f) {
    return Evaluation.collect(
        engine, jobOptions(), plan, requireNonNull(f, "f"), CallSite.current());
  }

  /**
   * Computes a value of each partition on the workers, and combines these values on the calling
   * thread, in the order of the partitions. Blocks.
   *
   * @param perPartition is also called for empty partitions
   */
  public <A> A aggregate(Mapper<Stream<T>, A> perPartition, BinaryOperator<A> f) {
    requireNonNull(f, "f");
    List<A> values =
        collectPartitions(new Steps.Aggregating<>(requireNonNull(perPartition, "perPartition")));
    return values.stream().skip(1).reduce(values.getFirst(), f);
  }

  /** Combines all elements in their order; empty if there is none. Blocks. */
  public Optional<T> reduce(Combiner<T> f) {
    return collectPartitions(new Steps.Reducing<>(requireNonNull(f, "f"))).stream()
        .flatMap(Optional::stream)
        .reduce(f);
  }

  /** Returns the number of elements. Blocks. */
  public long count() {
    return collectPartitions(new Steps.Counting<>()).stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns the first {@code count} elements in an order, or all if there are fewer, as an
   * unmodifiable list. Ties keep the order of the dataset. Each partition returns up to {@code
   * count} elements to the calling thread, which merges them. Blocks.
   *
   * @throws IllegalArgumentException if {@code count} is negative
   */
  public List<T> top(int count, Ordering<? super T> order) {
    if (count < 0) {
      throw new IllegalArgumentException("count must be 0 or more but is " + count);
    }
    var top = new Top<T>(count, requireNonNull(order, "order"));
    return top.merge(collectPartitions(top));
  }

  /**
   * Starts to compute this dataset, and returns its elements in order. The stream blocks while it
   * fetches the next partition. <b>Close it</b>, which cancels the remaining tasks and releases
   * their results.
   */
  public Stream<T> stream() {
    Optional<StoredPartitions> cached = cached();
    return cached.isPresent()
        ? PartIterator.stream(cached.get().<T>parts(0))
        : Evaluation.store(engine, jobOptions(), plan, CallSite.current()).drain();
  }

  /** Returns all elements in order, as an unmodifiable list that must fit the heap. Blocks. */
  public List<T> toList() {
    try (Stream<T> elements = stream()) {
      return elements.toList();
    }
  }

  /**
   * Releases the elements of a dataset that {@link #cache} has returned, as soon as the operations
   * that have already started no longer need them. Later operations on it, or on datasets derived
   * from it, throw {@link RuntimeFailure.Invalid}. Has no effect on other datasets. Idempotent.
   */
  @Override
  public void close() {
    cached().ifPresent(StoredPartitions::close);
  }

  private Optional<StoredPartitions> cached() {
    return plan.input() instanceof Plan.Cached cached && plan.steps().isEmpty()
        ? Optional.of(cached.stored())
        : Optional.empty();
  }

  /** Returns the engine that computes this dataset. */
  public ExecutionEngine engine() {
    return engine;
  }

  /** Returns the options of {@link #withJobOptions}, or the default ones. */
  public JobOptions jobOptions() {
    return options.orElse(JobOptions.DEFAULT);
  }

  /**
   * Returns the place where this dataset, or one that it is derived from, was {@linkplain #read
   * read} from an empty list of sources, such as {@code lines at Report.java:12}. The usual cause
   * is a mistyped name, so code that stores a dataset should then not replace an earlier result.
   */
  public Optional<String> missingInput() {
    return plan.input().missingInput().map(site -> site.nameStage(List.of()));
  }
}

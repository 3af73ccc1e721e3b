package io.cusinart.dataflow;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Planner.Visibility;
import java.io.Serializable;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A collection that is divided into partitions, which the workers of a cluster compute and keep.
 * Immutable.
 *
 * {@snippet id="DataflowGuideTest-words" :
 * List<Map.Entry<String, Long>> counts =
 *     Dataset.of(engine, List.of("to be or", "not to be"), 2)
 *         .flatMap(line -> Stream.of(line.split(" ")))
 *         .reduceByKey(word -> word, _ -> 1L, Long::sum)
 *         .toList();
 * }
 *
 * <p><b>Evaluation.</b> Nothing runs until {@link #cache} or a terminal operation is called: {@link
 * #collectPartitions}, {@link #aggregate}, {@link #reduce}, {@link #count}, {@link #top}, {@link
 * #stream} or {@link #toList}. Each of them computes the dataset again, from its sources or the
 * last cached dataset. The steps between two shuffles form a <i>stage</i>, which is a job with one
 * task for each partition, or for several small ones. The first failure cancels the rest, and is
 * thrown as by {@link ExecutionEngine#mapAll}.
 *
 * <p><b>Partitions</b> are visible to {@link #mapPartitions}, {@link #collectPartitions}, {@link
 * #aggregate} and {@link #cache}, and then do not depend on the cluster. A stage without these may
 * use other partitions, which are faster.
 *
 * <p><b>Functions</b> are sent to the workers like computations, and may run more than once. They
 * must be deterministic, because a lost partition is computed again. If it then differs from the
 * one that was read before, the operation fails with {@link RuntimeFailure.ResultLost}.
 *
 * <p>A reader or a function may <b>reuse an object</b> for the next element, because the operations
 * of this class encode or copy what they keep. It may have captured that object: each partition
 * begins with its own copy of the functions.
 *
 * <p><b>Keys</b> are compared with {@code equals}, and hashed by their content. A key is a string,
 * a primitive's wrapper, a big number, a {@code UUID}, a value of {@code java.time}, an enum, or a
 * record, list or {@code Map.Entry} of these. Null, arrays, records with their own {@code equals}
 * and other classes fail the task. Operations by key spill to disk if the heap is too small.
 *
 * <p>To group missing values, put them into a record, whose components may be null.
 *
 * <p>Each element is encoded with everything that it refers to, so pass data that all elements need
 * as a shared value.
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
   * A function of all elements with one key that can be sent to a worker.
   *
   * @param <K> type of the key
   * @param <A> type of the elements
   * @param <R> type of the results
   */
  @FunctionalInterface
  public interface GroupFunction<K, A, R> extends Serializable {
    /** Returns the results for a key. The elements may be read once, lazily, and only in part. */
    Stream<? extends R> apply(K key, Stream<A> elements);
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

  private final DatasetContext context;
  private final Plan plan;

  Dataset(DatasetContext context, Plan plan) {
    this.context = context;
    this.plan = plan;
  }

  /**
   * Returns a dataset of a copy of a collection, in consecutive partitions of about equal size.
   * Each partition is sent with its task, so prefer {@link #read} for large data.
   *
   * @throws IllegalArgumentException if {@code partitions} is less than 1
   */
  public static <T> Dataset<T> of(
      ExecutionEngine engine, Collection<? extends T> elements, int partitions) {
    return new Dataset<>(
        DatasetContext.of(engine), Plan.ofCollection(elements, partitions, CallSite.current()));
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
    Plan plan = Plan.ofSources(sources, requireNonNull(reader, "reader"), CallSite.current());
    return new Dataset<>(DatasetContext.of(engine), plan);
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
    return new Dataset<>(context, derived);
  }

  /**
   * Returns this dataset with the number of partitions that all <i>later</i> operations by key
   * produce. By default they keep the number, up to 256; after a union or in a join, that of the
   * widest dataset. If the program cannot see the partitions, there is at least one for each thread
   * of the cluster, and small data gets no more than a few for each; beyond 64 threads, it may get
   * fewer. An operation throws {@link RuntimeFailure.Invalid} if the numbers of partitions before
   * and after it have a product above 250,000; the default stays below that.
   *
   * <p>Lower the number if you reduce hundreds of small sources and then cache or write the result,
   * because each pair of tasks before and after a shuffle has a fixed cost. On a large cluster, a
   * small collection gets only 64 hidden partitions or a few more, so raise the number if each of
   * its keys takes long after the shuffle.
   *
   * @throws IllegalArgumentException unless {@code count} is 1 to 65,536
   */
  public Dataset<T> withShufflePartitions(int count) {
    return new Dataset<>(context.withShufflePartitions(count), plan);
  }

  /**
   * Returns this dataset with options for all stages that are run to compute it or a dataset
   * derived from it: a name that precedes those of the stages, a progress bar, and the options of
   * each task.
   *
   * @throws IllegalArgumentException if the options have keys or effectively-once delivery
   */
  public Dataset<T> withJobOptions(JobOptions jobOptions) {
    return new Dataset<>(context.withOptions(jobOptions), plan);
  }

  /**
   * Returns this dataset with {@linkplain io.cusinart.api.DistributedComputation#isolated isolated}
   * tasks in all stages that are run to compute it or a dataset derived from it.
   */
  public Dataset<T> isolated() {
    return new Dataset<>(context.asIsolated(), plan);
  }

  /**
   * Returns the partitions of this dataset and then those of the other, with duplicates. Like a
   * join, the result has the options of this dataset, or else those of the other.
   */
  public Dataset<T> union(Dataset<? extends T> other) {
    var both = Plan.of(new Union(plan, other.plan), new Union.OfBranch(), CallSite.current());
    return new Dataset<>(context.or(other.context), both);
  }

  /**
   * Returns each element once. The elements must be valid keys. Of CSV records that differ only in
   * their lines, the first remains.
   */
  public Dataset<T> distinct() {
    return shuffle(context, ShufflePlans::distinct);
  }

  /**
   * Returns the elements in {@code count} partitions, to which each partition deals its own in
   * turn.
   *
   * @throws IllegalArgumentException unless {@code count} is 1 to 65,536
   */
  public Dataset<T> repartition(int count) {
    return shuffle(context, plans -> plans.repartition(count));
  }

  /**
   * Returns one entry for each key, with its values combined in the order of the elements. Values
   * are combined before the shuffle too, so a frequent key is cheap.
   *
   * @param value must not return null, nor must {@code f}
   * @param f receives copies of the values, so it may modify and return one of its arguments
   */
  public <K, V> Dataset<Map.Entry<K, V>> reduceByKey(
      Mapper<? super T, ? extends K> key, Mapper<? super T, ? extends V> value, Combiner<V> f) {
    return shuffle(context, plans -> plans.<T, K, V>reduceByKey(key, value, f));
  }

  /**
   * Returns one entry for each key, with its elements in their order. A group that does not fit a
   * worker's heap fails the task, so use {@link #reduceByKey} or {@link #mapGroups} for large ones.
   */
  public <K> Dataset<Map.Entry<K, List<T>>> groupBy(Mapper<? super T, ? extends K> key) {
    return shuffle(context, plans -> plans.group(key, new Aggregations.Group<K, T>()));
  }

  /**
   * Returns the results of a function of each key and its elements, which are stably sorted and may
   * exceed the heap. The results of one key are read to their end and closed before the next call.
   *
   * <p>Pass {@code (_, _) -> 0} if the order does not matter. An ordering computes its keys for
   * each comparison, so parse text before this operation.
   */
  public <K, R> Dataset<R> mapGroups(
      Mapper<? super T, ? extends K> key, Ordering<? super T> order, GroupFunction<K, T, R> f) {
    var groups =
        new Aggregations.MapGroups<K, T, R>(requireNonNull(order, "order"), requireNonNull(f, "f"));
    return shuffle(context, plans -> plans.group(key, groups));
  }

  /**
   * Returns the result of a function for each pair of elements with equal keys: an inner join. It
   * is faster if {@code other} is the smaller dataset. The result has the options of this dataset,
   * or else those of the other. If the keys of the two sides have no type in common, such as {@code
   * Integer} and {@code Long}, computing any join fails with a message that names both.
   *
   * <p>For a full outer join, map both datasets to one type, and call {@code union} and then {@code
   * mapGroups}.
   *
   * <p>Each side of a join or a union is computed by itself, even if both derive from one dataset;
   * only a common shuffle or cache runs once.
   */
  public <U, K, R> Dataset<R> join(
      Dataset<U> other,
      Mapper<? super T, K> key,
      Mapper<? super U, K> otherKey,
      Joiner<? super T, ? super U, ? extends R> f) {
    var inner = new Joins.Inner<K, T, U, R>(requireNonNull(f, "f"));
    return shuffle(
        context.or(other.context), plans -> plans.join(other.plan, key, otherKey, inner));
  }

  /**
   * Like {@link #join}, but also calls the function once, with an empty {@code Optional}, for each
   * element of this dataset that has no match. A null element in {@code other} fails the task.
   */
  public <U, K, R> Dataset<R> leftJoin(
      Dataset<U> other,
      Mapper<? super T, K> key,
      Mapper<? super U, K> otherKey,
      Joiner<? super T, Optional<U>, ? extends R> f) {
    return shuffle(
        context.or(other.context), plans -> plans.leftJoin(other.plan, key, otherKey, f));
  }

  /** Returns the elements whose key is among {@code keys}, however often it occurs there. */
  public <K> Dataset<T> semiJoin(Dataset<K> keys, Mapper<? super T, ? extends K> key) {
    return shuffle(context.or(keys.context), plans -> plans.filterByKeys(keys.plan, key, true));
  }

  /** Returns the elements whose key is not among {@code keys}. */
  public <K> Dataset<T> antiJoin(Dataset<K> keys, Mapper<? super T, ? extends K> key) {
    return shuffle(context.or(keys.context), plans -> plans.filterByKeys(keys.plan, key, false));
  }

  private <R> Dataset<R> shuffle(DatasetContext after, Function<ShufflePlans, Plan> operation) {
    var plans = new ShufflePlans(plan, after.shufflePartitions(), CallSite.current());
    return new Dataset<>(after, operation.apply(plans));
  }

  /**
   * Starts to compute this dataset, and returns a dataset of the stored elements without waiting
   * for them. The workers keep them encoded, in memory or on disk, until the returned dataset is
   * closed. Only a shuffle of many partitions waits briefly, to measure its first ones. A failure
   * is thrown by the operations that read them.
   */
  public Dataset<T> cache() {
    return cache(new PartitionReaders.OfCache<T>());
  }

  /**
   * Like {@link #cache}, but the workers also keep the decoded elements while they have room, which
   * makes later passes faster. Tasks then share the elements, so these <b>must not be modified</b>.
   *
   * <p>A partition that does not fit into {@code shared.max-memory} is still decoded for each pass.
   */
  public Dataset<T> cacheDecoded() {
    return cache(new PartitionReaders.OfDecodedCache<T>());
  }

  private Dataset<T> cache(DistributedComputation<?, Stream<T>> reader) {
    CallSite site = CallSite.current();
    Plan.Cached cached =
        Evaluation.store(context, plan, Visibility.VISIBLE, /* mayWait= */ false, site);
    return derive(Plan.of(cached, reader, site));
  }

  /** Returns the results of a function of each partition, in their order. Blocks. */
  public <R> List<R> collectPartitions(PartitionFunction<T, R> f) {
    return Evaluation.collect(
        context, plan, requireNonNull(f, "f"), Visibility.VISIBLE, CallSite.current());
  }

  /** Collects values whose combination does not depend on the partitions. */
  private <R> List<R> collectHidden(PartitionFunction<T, R> f) {
    return Evaluation.collect(context, plan, f, Visibility.HIDDEN, CallSite.current());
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
    return collectHidden(new Steps.Reducing<>(requireNonNull(f, "f"))).stream()
        .flatMap(Optional::stream)
        .reduce(f);
  }

  /** Returns the number of elements. Blocks. */
  public long count() {
    return collectHidden(new Steps.Counting<>()).stream().mapToLong(Long::longValue).sum();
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
    return top.merge(collectHidden(top));
  }

  /**
   * Starts to compute this dataset, and returns its elements in order. The stream blocks while it
   * fetches the next partition. <b>Close it</b>, which cancels the remaining tasks and releases
   * their results.
   *
   * <p>The first element of a partition is returned when that partition is complete. To look at a
   * few elements of large partitions, limit them on the workers, as in {@code mapPartitions((_,
   * part, _) -> part.limit(3))}.
   */
  public Stream<T> stream() {
    return stream(/* mayWait= */ false);
  }

  private Stream<T> stream(boolean mayWait) {
    Optional<StoredPartitions> cached = cached();
    return cached.isPresent()
        ? PartIterator.stream(cached.get().<T>parts(0))
        : Evaluation.store(context, plan, Visibility.HIDDEN, mayWait, CallSite.current())
            .stored()
            .drain();
  }

  /** Returns all elements in order, as an unmodifiable list that must fit the heap. Blocks. */
  public List<T> toList() {
    try (Stream<T> elements = stream(/* mayWait= */ true)) {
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
    return context.engine();
  }

  /** Returns the options of {@link #withJobOptions}, or the default ones. */
  public JobOptions jobOptions() {
    return context.jobOptions();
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

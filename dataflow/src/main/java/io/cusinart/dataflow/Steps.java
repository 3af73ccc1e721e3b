package io.cusinart.dataflow;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset.Combiner;
import io.cusinart.dataflow.Dataset.Filter;
import io.cusinart.dataflow.Dataset.Mapper;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Gatherer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The functions that a {@link Stage} applies to the stream of a partition. Each stream that they
 * return closes its input. They are records, whose encoding does not change with the compiler.
 */
final class Steps {

  /** The number of keys whose values are combined before they are passed on to the shuffle. */
  static final int MAX_COMBINED_KEYS = 250_000;

  private Steps() {}

  /** Ends the stream of a task that was cancelled or has passed its deadline. */
  static void checkInterrupt() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("the thread was interrupted while it read a dataset");
    }
  }

  /** Returns a stream that calls {@link #checkInterrupt} for each element. */
  static <T> Stream<T> interruptible(Stream<T> elements) {
    return elements.peek(_ -> checkInterrupt());
  }

  /** Adds a value to those of its key. {@code Map.merge} would drop the key for a null. */
  static <K, V> void combine(Map<K, V> values, K key, V value, Combiner<V> f) {
    values.merge(key, requireValue(value), (a, b) -> requireValue(f.apply(a, b)));
  }

  private static <V> V requireValue(@Nullable V value) {
    if (value == null) {
      throw new RuntimeFailure.Invalid(
          "a function of reduceByKey has returned null as a value; filter such elements out, or use Optional");
    }
    return value;
  }

  record Mapping<T, R>(Mapper<? super T, ? extends R> f)
      implements PartitionFunction<T, Stream<R>> {
    @Override
    public Stream<R> apply(int index, Stream<T> elements, TaskContext task) {
      return elements.map(f);
    }
  }

  record Filtering<T>(Filter<? super T> f) implements PartitionFunction<T, Stream<T>> {
    @Override
    public Stream<T> apply(int index, Stream<T> elements, TaskContext task) {
      return elements.filter(f);
    }
  }

  record FlatMapping<T, R>(Mapper<? super T, ? extends Stream<? extends R>> f)
      implements PartitionFunction<T, Stream<R>> {
    @Override
    public Stream<R> apply(int index, Stream<T> elements, TaskContext task) {
      return interruptible(elements.flatMap(f));
    }
  }

  /** A user's function, whose result need not be derived from its input. */
  record PartitionMapping<T, R>(PartitionFunction<T, Stream<R>> f)
      implements PartitionFunction<T, Stream<R>> {
    @Override
    public Stream<R> apply(int index, Stream<T> elements, TaskContext task) throws Exception {
      Stream<R> result = f.apply(index, elements, task).sequential();
      return interruptible(f.getClass() == Keying.class ? withKeyTypes(result) : result)
          .onClose(elements::close);
    }
  }

  /**
   * Returns the step that pairs the elements of a join with their keys, and appends a summary of
   * the {@link KeyTypes}. It has no class of its own, so that workers that know no summaries can
   * run it too.
   */
  static <T, K> PartitionFunction<T, Stream<Map.Entry<K, T>>> joinKeying(
      Mapper<? super T, ? extends K> key) {
    return new PartitionMapping<>(new Keying<T, K>(key));
  }

  @SuppressWarnings("unchecked") // The elements are entries, and no function sees the summary.
  private static <E> Stream<E> withKeyTypes(Stream<E> entries) {
    Gatherer.Integrator.Greedy<KeyTypes, E, E> add =
        (types, entry, next) -> {
          types.add(((Map.Entry<?, ?>) entry).getKey());
          return next.push(entry);
        };
    return entries.gather(
        Gatherer.ofSequential(
            KeyTypes::new, add, (types, next) -> next.push((E) Map.entry(types.toSummary(), ""))));
  }

  /**
   * Pairs each element with its key. The key is sent too, so that the reducer sees the key by which
   * the element was assigned to it, whatever the function would return there.
   */
  record Keying<T, K>(Mapper<? super T, ? extends K> key)
      implements PartitionFunction<T, Stream<Map.Entry<K, T>>> {
    @Override
    public Stream<Map.Entry<K, T>> apply(int index, Stream<T> elements, TaskContext task) {
      return elements.map(each -> new SimpleImmutableEntry<>(key.apply(each), each));
    }
  }

  /** Combines the values of each key before the shuffle, like the combiner of MapReduce. */
  record Combining<T, K, V>(
      Mapper<? super T, ? extends K> key, Mapper<? super T, ? extends V> value, Combiner<V> f)
      implements PartitionFunction<T, Stream<Map.Entry<K, V>>> {
    @Override
    public Stream<Map.Entry<K, V>> apply(int index, Stream<T> elements, TaskContext task) {
      var snapshots = new Snapshots(task);
      var guard =
          new HeapGuard(
              task,
              "the keys and values that reduceByKey combines before its shuffle",
              "read more and smaller sources");
      Gatherer.Integrator.Greedy<Map<K, V>, T, Map.Entry<K, V>> add =
          (values, element, next) -> {
            K k = key.apply(element);
            V added = snapshots.of(requireValue(value.apply(element)));
            if (values.computeIfPresent(k, (_, sum) -> requireValue(f.apply(sum, added))) == null) {
              values.put(snapshots.of(k), added);
              guard.onAdded();
            } else if (!(added instanceof Number)) {
              guard.onAdded(); // The combined value may have grown.
            }
            if (values.size() >= MAX_COMBINED_KEYS) {
              flush(values, next::push);
            }
            return true;
          };
      return elements.gather(
          Gatherer.ofSequential(
              LinkedHashMap::new, add, (values, next) -> flush(values, next::push)));
    }

    private void flush(Map<K, V> values, Consumer<Map.Entry<K, V>> next) {
      values.forEach((k, v) -> next.accept(new SimpleImmutableEntry<>(k, v)));
      values.clear();
    }
  }

  /** Counts by iterating, because {@code Stream.count} may skip the steps and their failures. */
  record Counting<T>() implements PartitionFunction<T, Long> {
    @Override
    public Long apply(int index, Stream<T> elements, TaskContext task) {
      return elements.mapToLong(_ -> 1).sum();
    }
  }

  record Reducing<T>(Combiner<T> f) implements PartitionFunction<T, Optional<T>> {
    @Override
    public Optional<T> apply(int index, Stream<T> elements, TaskContext task) {
      return elements.map(new Snapshots(task)::of).reduce(f);
    }
  }

  record Aggregating<T, A>(Mapper<Stream<T>, A> f) implements PartitionFunction<T, A> {
    @Override
    public A apply(int index, Stream<T> elements, TaskContext task) {
      return f.apply(elements);
    }
  }
}

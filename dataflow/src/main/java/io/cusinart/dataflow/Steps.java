package io.cusinart.dataflow;

import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset.Combiner;
import io.cusinart.dataflow.Dataset.Filter;
import io.cusinart.dataflow.Dataset.Mapper;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Gatherer;
import java.util.stream.Stream;

/**
 * The functions that a {@link Stage} applies to the stream of a partition. Each stream that they
 * return closes its input. They are records, whose encoding does not change with the compiler.
 */
final class Steps {

  /** The number of keys whose values are combined before they are passed on to the shuffle. */
  static final int MAX_COMBINED_KEYS = 250_000;

  /** The number of combined keys for an input in which equal keys follow each other. */
  static final int MAX_KEYS_IN_RUNS = 4_096;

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

  record Identity<T>() implements Mapper<T, T> {
    @Override
    public T apply(T element) {
      return element;
    }
  }

  /** Returns the value of an entry that stands only for its key. */
  record Present<T>() implements Mapper<T, Boolean> {
    @Override
    public Boolean apply(T element) {
      return true;
    }
  }

  record First<T>() implements Combiner<T> {
    @Override
    public T apply(T first, T second) {
      return first;
    }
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

  /** Tests whether a step passes a whole partition to a function of the program. */
  static boolean seesPartition(PartitionFunction<?, ?> step) {
    return step instanceof PartitionMapping<?, ?> mapping && mapping.f().getClass() != Keying.class;
  }

  /** Tests whether a step may return more elements than it gets. */
  static boolean mayExpand(PartitionFunction<?, ?> step) {
    return step instanceof FlatMapping<?, ?> || seesPartition(step);
  }

  /** Tests whether a step appends a summary of the {@link KeyTypes}. */
  static boolean addsSummary(PartitionFunction<?, ?> step) {
    return step instanceof Summarizing<?>
        || (step instanceof PartitionMapping<?, ?> && !seesPartition(step));
  }

  /** Returns what remains of a step without its summary of the {@link KeyTypes}. */
  static Stream<PartitionFunction<Object, Stream<Object>>> withoutSummary(
      PartitionFunction<Object, Stream<Object>> step) {
    return switch (step) {
      case Summarizing<Object> _ -> Stream.empty();
      case PartitionMapping<Object, Object> keying when !seesPartition(step) ->
          Stream.of(keying.f());
      default -> Stream.of(step);
    };
  }

  /**
   * Returns the step that pairs the elements of a join with their keys, and appends a summary of
   * the {@link KeyTypes}.
   */
  static <T, K> PartitionFunction<T, Stream<Map.Entry<K, T>>> joinKeying(
      Mapper<? super T, ? extends K> key) {
    return new PartitionMapping<>(new Keying<T, K>(key));
  }

  /** Appends a summary of the {@link KeyTypes} to entries. */
  record Summarizing<E>() implements PartitionFunction<E, Stream<E>> {
    @Override
    public Stream<E> apply(int index, Stream<E> entries, TaskContext task) {
      return withKeyTypes(entries);
    }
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
      return new BoundedCombining<>(this, Workspace.UNLIMITED).apply(index, elements, task);
    }
  }

  /** Also passes the combined values on whenever they exceed the budget of a {@link Workspace}. */
  record BoundedCombining<T, K, V>(Combining<T, K, V> functions, long budget)
      implements PartitionFunction<T, Stream<Map.Entry<K, V>>> {
    @Override
    public Stream<Map.Entry<K, V>> apply(int index, Stream<T> elements, TaskContext task) {
      var snapshots = new Snapshots(task);
      var guard =
          new HeapGuard(
              task,
              () -> "the keys and values that reduceByKey combines before its shuffle",
              "read more and smaller sources");
      Gatherer.Integrator.Greedy<KeyTable.Combined<K, V>, T, Map.Entry<K, V>> add =
          (table, element, next) -> {
            K key = functions.key().apply(element);
            if (!table.add(key, snapshots.of(functions.value().apply(element))) || isFull(table)) {
              flush(table, next::push);
            }
            return true;
          };
      return elements.gather(
          Gatherer.<T, KeyTable.Combined<K, V>, Map.Entry<K, V>>ofSequential(
              () -> new KeyTable.Combined<K, V>(budget, guard, functions.f(), snapshots::of),
              add,
              (table, next) -> flush(table, next::push)));
    }

    private boolean isFull(KeyTable.Combined<K, V> table) {
      int keys = table.entries.size();
      return keys >= MAX_COMBINED_KEYS || (keys == MAX_KEYS_IN_RUNS && table.hasOnlyRuns());
    }

    private void flush(KeyTable.Combined<K, V> table, Consumer<Map.Entry<K, V>> next) {
      table.entries.forEach((k, v) -> next.accept(new SimpleImmutableEntry<>(k, v)));
      table.clear();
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

package io.cusinart.dataflow;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Shared;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset.Combiner;
import io.cusinart.dataflow.Dataset.Joiner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The functions with which a {@link Stage} opens a partition. Those that end a shuffle read the
 * parts in the order of the mappers and keep the order of first occurrence, so that a recomputed
 * partition has the same bytes as the lost one.
 */
final class PartitionReaders {

  private static final String MORE_PARTITIONS =
      "call withShufflePartitions with a higher count before it";

  private PartitionReaders() {}

  /**
   * The parts that the mappers of a shuffle have stored for one reducer.
   *
   * @param right the parts of the other dataset of a join; otherwise empty
   */
  record Fetched<K, A, B>(
      List<Shared<Iterable<Map.Entry<K, A>>>> left,
      List<Shared<Iterable<Map.Entry<K, B>>>> right) {}

  /** Reads elements that were sent with the task. */
  record OfList<T>() implements DistributedComputation<List<T>, Stream<T>> {
    @Override
    public Stream<T> execute(List<T> elements, TaskContext task) {
      return Steps.interruptible(elements.stream());
    }
  }

  /** Reads with a user's function. */
  record OfSource<S, T>(DistributedComputation<S, Stream<T>> reader)
      implements DistributedComputation<S, Stream<T>> {
    @Override
    public Stream<T> execute(S source, TaskContext task) throws Exception {
      return Steps.interruptible(reader.execute(source, task));
    }

    @Override
    public ComputationCost estimateCost(S source) {
      return reader.estimateCost(source);
    }
  }

  /** Reads a cached partition. */
  record OfCache<T>() implements DistributedComputation<Shared<Iterable<T>>, Stream<T>> {
    @Override
    public Stream<T> execute(Shared<Iterable<T>> part, TaskContext task) {
      return PartIterator.stream(List.of(part));
    }
  }

  /** Combines the values of each key. */
  record Reducer<K, V>(Combiner<V> f)
      implements DistributedComputation<Fetched<K, V, V>, Stream<Map.Entry<K, V>>> {
    @Override
    public Stream<Map.Entry<K, V>> execute(Fetched<K, V, V> parts, TaskContext task) {
      var values = new LinkedHashMap<K, V>();
      var guard = new HeapGuard(task, "the keys of one partition of reduceByKey", MORE_PARTITIONS);
      PartIterator.stream(parts.left())
          .forEachOrdered(each -> {
            Steps.combine(values, each.getKey(), each.getValue(), f);
            guard.onAdded();
          });
      return entriesOf(values);
    }
  }

  /** Collects the elements of each key. */
  record Grouper<K, T>()
      implements DistributedComputation<Fetched<K, T, T>, Stream<Map.Entry<K, List<T>>>> {
    @Override
    public Stream<Map.Entry<K, List<T>>> execute(Fetched<K, T, T> parts, TaskContext task) {
      var guard =
          new HeapGuard(
              task,
              "the groups of one partition of groupBy",
              MORE_PARTITIONS + ", use reduceByKey if a key is frequent");
      return entriesOf(group(PartIterator.stream(parts.left()), new LinkedHashMap<>(), guard));
    }
  }

  /** A hash join, which builds a table of the right side and streams the left side past it. */
  record HashJoin<K, T, U, R>(Joiner<? super T, ? super U, ? extends R> f)
      implements DistributedComputation<Fetched<K, T, U>, Stream<R>> {
    @Override
    public Stream<R> execute(Fetched<K, T, U> parts, TaskContext task) {
      var leftTypes = new KeyTypes();
      var rightTypes = new KeyTypes();
      Map<K, List<U>> table =
          group(
              PartIterator.stream(parts.right())
                  .filter(each -> !rightTypes.addIfSummary(each.getKey())),
              new HashMap<>(),
              new HeapGuard(
                  task,
                  "the right elements of one partition of a join",
                  MORE_PARTITIONS + ", put the smaller dataset on the right"));
      return PartIterator.stream(parts.left())
          .mapMulti((left, next) -> {
            // The types are known only if each mapper has sent its summary.
            if (leftTypes.addIfSummary(left.getKey())
                && leftTypes.summaries() == parts.left().size()
                && rightTypes.summaries() == parts.right().size()) {
              leftTypes.requireMatch(rightTypes);
            }
            for (U right : table.getOrDefault(left.getKey(), List.of())) {
              next.accept(f.apply(left.getValue(), right));
            }
          });
    }
  }

  private static <K, T> Map<K, List<T>> group(
      Stream<Map.Entry<K, T>> entries, Map<K, List<T>> groups, HeapGuard guard) {
    entries.forEachOrdered(each -> {
      groups.computeIfAbsent(each.getKey(), _ -> new ArrayList<>(1)).add(each.getValue());
      guard.onAdded();
    });
    return groups;
  }

  /** Copies the entries, because those of a map are not serializable. */
  private static <K, V> Stream<Map.Entry<K, V>> entriesOf(Map<K, V> map) {
    return Steps.interruptible(map.entrySet().stream())
        .map(each -> Map.entry(each.getKey(), each.getValue()));
  }
}

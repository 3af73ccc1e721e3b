package io.cusinart.dataflow;

import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset.Combiner;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Map;
import java.util.stream.Gatherer;
import java.util.stream.Stream;

/**
 * Combines the values that the sources of a pack have each combined by themselves. It gives up once
 * a full table has saved few entries, so sources with distinct keys are hardly slowed. Immutable.
 *
 * @param budget as in {@link Workspace}
 */
record Recombining<K, V>(Combiner<V> f, long budget)
    implements PartitionFunction<Map.Entry<K, V>, Stream<Map.Entry<K, V>>> {

  /** A table must save this part of its entries. */
  private static final int SAVED_DIVISOR = 5;

  @Override
  public Stream<Map.Entry<K, V>> apply(
      int index, Stream<Map.Entry<K, V>> entries, TaskContext task) {
    var guard =
        new HeapGuard(
            task,
            () -> "the keys and values that reduceByKey combines before its shuffle",
            "use smaller values");
    var combined = new KeyTable.Combined<K, V>(budget, guard, f, Recombining::requireValidKey);
    Gatherer.Integrator.Greedy<Table<K, V>, Map.Entry<K, V>, Map.Entry<K, V>> add = Table::add;
    return entries.gather(Gatherer.ofSequential(() -> new Table<>(combined), add, Table::flush));
  }

  /** Fails while the source of the key is still known. */
  private static <K> K requireValidKey(K key) {
    var _ = KeyHash.partitionOf(key, 1);
    return key;
  }

  private static final class Table<K, V> {
    private final KeyTable.Combined<K, V> combined;
    private long added;
    private boolean worthwhile = true;

    Table(KeyTable.Combined<K, V> combined) {
      this.combined = combined;
    }

    boolean add(Map.Entry<K, V> entry, Gatherer.Downstream<? super Map.Entry<K, V>> next) {
      if (!worthwhile) {
        return next.push(entry);
      }
      added++;
      if (!combined.add(entry.getKey(), entry.getValue())
          || combined.entries.size() >= Steps.MAX_COMBINED_KEYS) {
        worthwhile = added - combined.entries.size() > added / SAVED_DIVISOR;
        flush(next);
      }
      return true;
    }

    void flush(Gatherer.Downstream<? super Map.Entry<K, V>> next) {
      combined.entries.forEach((key, value) -> next.push(new SimpleImmutableEntry<>(key, value)));
      combined.clear();
      added = 0;
    }
  }
}

package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.StoreOperation.DuePage;
import io.cusinart.sharding.entity.StoreOperation.ListDue;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The entities of one shard that have a due time. The times are derived from the states. The delays
 * and failures are known only to this replica, and no command depends on them. Not thread-safe.
 */
final class DueIndex {

  /** Estimated heap for an entry and its nodes in the three collections, without its key. */
  private static final int ENTRY_BYTES = 224;

  /**
   * An entity with a due time.
   *
   * @param notBeforeMillis end of its lease or backoff
   * @param failures number of its consecutive tasks that have failed
   */
  record Entry(
      String type, String key, long version, long dueMillis, long notBeforeMillis, int failures) {

    long readyMillis() {
      return Math.max(dueMillis, notBeforeMillis);
    }

    DueEntity toEntity() {
      return new DueEntity(EntityDefinition.idOf(key), Instant.ofEpochMilli(dueMillis), version);
    }
  }

  private final Map<String, Entry> byKey = new HashMap<>();
  private final NavigableSet<Entry> byDueTime = sortedBy(Entry::dueMillis);

  /** The order of tasks, in which an entity that has had its turn moves behind the waiting ones. */
  private final NavigableSet<Entry> byReadyTime = sortedBy(Entry::readyMillis);

  private static NavigableSet<Entry> sortedBy(ToLongFunction<Entry> time) {
    return new TreeSet<>(
        Comparator.comparing(Entry::type).thenComparingLong(time).thenComparing(Entry::key));
  }

  /** Returns the memory that the index needs for a state. */
  static long sizeOf(String key, byte[] state) {
    return DueTimeCodec.read(state).isPresent() ? ENTRY_BYTES + key.length() : 0;
  }

  /** Notes a saved state. Its backoff remains unless it has no due time. */
  void put(String key, StoreReply.State state) {
    Optional<Entry> before = find(key);
    remove(key);
    OptionalLong time = DueTimeCodec.read(state.data());
    if (time.isPresent()) {
      add(
          new Entry(
              EntityDefinition.typeOf(key).intern(),
              key,
              state.version(),
              time.getAsLong(),
              before.map(Entry::notBeforeMillis).orElse(0L),
              before.map(Entry::failures).orElse(0)));
    }
  }

  void postpone(Entry entry, long untilMillis, int failures) {
    remove(entry.key());
    add(
        new Entry(
            entry.type(), entry.key(), entry.version(), entry.dueMillis(), untilMillis, failures));
  }

  private void add(Entry entry) {
    byKey.put(entry.key(), entry);
    byDueTime.add(entry);
    byReadyTime.add(entry);
  }

  void remove(String key) {
    Entry entry = byKey.remove(key);
    if (entry != null) {
      byDueTime.remove(entry);
      byReadyTime.remove(entry);
    }
  }

  Optional<Entry> find(String key) {
    return Optional.ofNullable(byKey.get(key));
  }

  /** Returns the entity that has waited longest for a task. */
  Optional<Entry> findReady(String type, long nowMillis) {
    return Optional.ofNullable(byReadyTime.ceiling(position(type, 0, "")))
        .filter(entry -> entry.type().equals(type) && entry.readyMillis() <= nowMillis);
  }

  DuePage list(ListDue query, long nowMillis) {
    Entry first = byDueTime.ceiling(position(query.type(), query.fromMillis(), query.fromId()));
    return new DuePage(
        Stream.iterate(first, Objects::nonNull, byDueTime::higher)
            .takeWhile(entry -> entry.type().equals(query.type()) && entry.dueMillis() <= nowMillis)
            .limit(query.limit())
            .map(Entry::toEntity)
            .toList());
  }

  private static Entry position(String type, long millis, String id) {
    return new Entry(type, EntityDefinition.keyOf(type, id), 0, millis, 0, 0);
  }
}

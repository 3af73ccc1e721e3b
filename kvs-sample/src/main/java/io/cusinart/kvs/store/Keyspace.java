package io.cusinart.kvs.store;

import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one shard, and those that expire in the order of their deadlines. Not thread-safe.
 */
final class Keyspace {

  /** Bytes that an entry counts beside its key and its value. Replicas must agree on it. */
  static final int ENTRY_BYTES = 150;

  private static final Comparator<StoredEntry> BY_DEADLINE =
      Comparator.<StoredEntry>comparingLong(entry -> entry.deadlineMillis)
          .thenComparing(Comparator.naturalOrder());

  private final HashTrie entries = new HashTrie();
  private final TreeSet<StoredEntry> byGroupTime = new TreeSet<>(BY_DEADLINE);
  private final TreeSet<StoredEntry> byWallTime = new TreeSet<>(BY_DEADLINE);
  private final RecentChanges history = new RecentChanges();
  private long bytes;

  /** Number of changes so far, from which entries get their versions. */
  private long revision;

  /** The highest {@linkplain StoreRequest#version() version} of the commands applied so far. */
  private int commandVersion;

  int commandVersion() {
    return commandVersion;
  }

  void raiseCommandVersion(int version) {
    commandVersion = Math.max(commandVersion, version);
  }

  /** Returns a copy for a dry run: it has only the given keys, but counts the memory of all. */
  Keyspace copyOf(Stream<Bytes> keys) {
    var copy = new Keyspace();
    keys.flatMap(key -> Stream.ofNullable(get(key))).forEach(copy::put);
    copy.bytes = bytes;
    copy.revision = revision;
    return copy;
  }

  /** Returns the entry of a key, which may have expired. */
  @Nullable StoredEntry get(Bytes key) {
    return entries.get(StoredEntry.hashOf(key.array()), key.array());
  }

  int size() {
    return entries.size();
  }

  int expiringSize() {
    return byGroupTime.size() + byWallTime.size();
  }

  boolean hasRelativeExpiry() {
    return !byGroupTime.isEmpty();
  }

  private SortedSet<StoredEntry> queueOf(StoredEntry entry) {
    return entry.absolute ? byWallTime : byGroupTime;
  }

  RecentChanges history() {
    return history;
  }

  long revision() {
    return revision;
  }

  /** Returns the approximate memory that the entries take. */
  long bytes() {
    return bytes;
  }

  /** Sets a value and returns its version. */
  long put(Bytes key, Bytes value, KeyExpiry expiry) {
    revision++;
    var entry =
        new StoredEntry(
            key.array(), value.array(), StoredEntry.hashOf(key.array()), revision, expiry, 0);
    put(entry);
    history.add(entry, false);
    return revision;
  }

  private void put(StoredEntry entry) {
    StoredEntry old = entries.get(entry.hash, entry.key);
    if (old != null) {
      forget(old);
    }
    entries.put(entry);
    bytes += sizeOf(entry);
    if (entry.expires()) {
      queueOf(entry).add(entry);
    }
  }

  void setExpiry(StoredEntry entry, KeyExpiry expiry) {
    // Commands of version 0 do not count, also when an old log is applied again.
    int changes = commandVersion == 0 ? 0 : (entry.expiryChanges + 1) & Integer.MAX_VALUE;
    put(new StoredEntry(entry.key, entry.value, entry.hash, entry.version, expiry, changes));
  }

  void remove(StoredEntry entry) {
    revision++;
    entries.remove(entry);
    history.add(entry, true);
    forget(entry);
  }

  private void forget(StoredEntry old) {
    bytes -= sizeOf(old);
    if (old.expires()) {
      queueOf(old).remove(old);
    }
  }

  /** Returns the memory that an entry counts. */
  static long sizeOf(Bytes key, Bytes value) {
    return (long) ENTRY_BYTES + key.length() + value.length();
  }

  private static long sizeOf(StoredEntry entry) {
    return ENTRY_BYTES + entry.key.length + (long) entry.value.length;
  }

  void clear() {
    revision++;
    entries.clear();
    history.add(null, true);
    byGroupTime.clear();
    byWallTime.clear();
    bytes = 0;
  }

  boolean hasExpired(ShardTime time) {
    return hasExpired(byGroupTime, time) || hasExpired(byWallTime, time);
  }

  private static boolean hasExpired(SortedSet<StoredEntry> queue, ShardTime time) {
    return !queue.isEmpty() && queue.first().expiredAt(time);
  }

  /** Counts the entries that have expired and are still stored. Takes time for each of them. */
  long countExpired(ShardTime time) {
    return Stream.of(byGroupTime, byWallTime)
        .mapToLong(queue -> queue.stream().takeWhile(entry -> entry.expiredAt(time)).count())
        .sum();
  }

  /** Removes entries that have expired, the earliest first. */
  void removeExpired(ShardTime time, int most) {
    for (int i = 0; i < most && hasExpired(time); i++) {
      remove(hasExpired(byWallTime, time) ? byWallTime.first() : byGroupTime.first());
    }
  }

  /** Visits the entries from a hash on, in their order, until the visitor returns false. */
  void visitFrom(long hash, Predicate<StoredEntry> visitor) {
    entries.visitFrom(hash, visitor);
  }

  HashTrie.View view() {
    return entries.view();
  }

  /** Adds an entry of a snapshot. */
  void restore(StoredEntry entry) {
    put(entry);
  }

  /** Sets the revision of a snapshot. */
  void restoreRevision(long newRevision) {
    revision = newRevision;
  }
}

package io.cusinart.kvs.store;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.Predicate;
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
  private final TreeSet<StoredEntry> expiring = new TreeSet<>(BY_DEADLINE);
  private final RecentChanges history = new RecentChanges();
  private long bytes;

  /** Number of changes so far, from which entries get their versions. */
  private long revision;

  /** Returns the entry of a key, which may have expired. */
  @Nullable StoredEntry get(Bytes key) {
    return entries.get(StoredEntry.hashOf(key.array()), key.array());
  }

  int size() {
    return entries.size();
  }

  int expiringSize() {
    return expiring.size();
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
  long put(Bytes key, Bytes value, long deadlineMillis) {
    revision++;
    var entry =
        new StoredEntry(
            key.array(), value.array(), StoredEntry.hashOf(key.array()), revision, deadlineMillis);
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
      expiring.add(entry);
    }
  }

  void setDeadline(StoredEntry entry, long deadlineMillis) {
    put(entry.withDeadline(deadlineMillis));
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
      expiring.remove(old);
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
    expiring.clear();
    bytes = 0;
  }

  boolean hasExpired(long timeMillis) {
    return !expiring.isEmpty() && expiring.first().expiredAt(timeMillis);
  }

  /** Counts the entries that have expired and are still stored. Takes time for each of them. */
  long countExpired(long timeMillis) {
    return expiring.stream().takeWhile(entry -> entry.expiredAt(timeMillis)).count();
  }

  /** Removes entries that have expired, the earliest first. */
  void removeExpired(long timeMillis, int most) {
    for (int i = 0; i < most && hasExpired(timeMillis); i++) {
      remove(expiring.first());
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

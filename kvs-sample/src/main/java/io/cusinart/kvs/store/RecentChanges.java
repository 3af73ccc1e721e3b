package io.cusinart.kvs.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of a shard, one for each revision, from which watches are answered. They
 * belong to one replica, not to the replicated state. Not thread-safe.
 */
final class RecentChanges {
  private static final int MAX_CHANGES = 4_096;
  private static final int MAX_BYTES = 1 << 20;

  /**
   * A change.
   *
   * @param entry the entry that was set or removed; null if all were removed
   */
  private record Change(@Nullable StoredEntry entry, boolean removed) {
    int bytes() {
      return entry == null ? 0 : entry.key.length + entry.value.length;
    }
  }

  private final ArrayDeque<Change> changes = new ArrayDeque<>();
  private long bytes;

  /** Adds the change of the next revision. A null entry stands for all keys. */
  void add(@Nullable StoredEntry entry, boolean removed) {
    var change = new Change(entry, removed);
    changes.add(change);
    bytes += change.bytes();
    while (changes.size() > MAX_CHANGES || bytes > MAX_BYTES) {
      bytes -= changes.removeFirst().bytes();
    }
  }

  /** Returns whether that many of the latest revisions are known. */
  boolean covers(long revisions) {
    return revisions >= 0 && revisions <= changes.size();
  }

  /** Returns whether that many of the latest revisions are known, and will be for a while. */
  boolean coversEasily(long revisions) {
    // A history that is at its limit in bytes has fewer changes.
    long capacity = bytes > MAX_BYTES / 2 ? changes.size() : MAX_CHANGES;
    return covers(revisions) && revisions <= capacity / 4;
  }

  /** Returns the keys of the latest revisions; empty if one of them removed all keys. */
  Optional<List<Bytes>> keysOf(long revisions) {
    var keys = new ArrayList<Bytes>();
    Iterator<Change> latestFirst = changes.descendingIterator();
    for (long i = 0; i < revisions; i++) {
      StoredEntry entry = latestFirst.next().entry();
      if (entry == null) {
        return Optional.empty();
      }
      keys.add(Bytes.of(entry.key));
    }
    return Optional.of(keys);
  }

  /** Returns the entries that a key got in the latest revisions, in order; empty for a removal. */
  List<Optional<StoredEntry>> changesOf(Bytes key, long revisions) {
    long hash = StoredEntry.hashOf(key.array());
    var found = new ArrayList<Optional<StoredEntry>>();
    Iterator<Change> latestFirst = changes.descendingIterator();
    for (long i = 0; i < revisions; i++) {
      Change change = latestFirst.next();
      StoredEntry entry = change.entry();
      if (entry == null || entry.hasKey(hash, key.array())) {
        found.add(change.removed() ? Optional.empty() : Optional.ofNullable(entry));
      }
    }
    return found.reversed();
  }
}

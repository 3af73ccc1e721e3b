package io.cusinart.sharding.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The entries after the last snapshot, and the configurations that they set. The newest entries are
 * cached; older ones are read from the host. Indexes begin at 1. Not thread-safe.
 */
final class RaftLog {

  private static final int READ_BYTES = 256 * 1_024;

  private final RaftHost host;

  /** The cached entries, which end at {@link #lastIndex}. */
  private final List<LogEntry> entries = new ArrayList<>();

  /** The terms by the index of their first entry; never empty. */
  private final TreeMap<Long, Long> terms = new TreeMap<>(Map.of(0L, 0L));

  /** The configurations by the index from which on they hold; never empty. */
  private final TreeMap<Long, GroupConfiguration> configurations = new TreeMap<>();

  /** Index of the last entry before the log. */
  private long baseIndex;

  private long lastIndex;
  private long lastTerm;
  private long sizeBytes;

  RaftLog(GroupConfiguration initial, RaftHost host) {
    this.host = host;
    configurations.put(0L, initial);
  }

  long baseIndex() {
    return baseIndex;
  }

  long lastIndex() {
    return lastIndex;
  }

  long lastTerm() {
    return lastTerm;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  long termAt(long index) {
    Objects.checkIndex(index - baseIndex, lastIndex - baseIndex + 1);
    return isCached(index)
        ? entries.get(offsetOf(index)).term()
        : terms.floorEntry(index).getValue();
  }

  boolean isCached(long index) {
    return index > lastIndex - entries.size();
  }

  /** Returns the number of cached entries before an index. */
  private int offsetOf(long index) {
    return Math.clamp(index - 1 - lastIndex + entries.size(), 0, entries.size());
  }

  /** Returns the entry at an index, and following ones up to another if they are cheap to get. */
  List<LogEntry> read(long from, long through) {
    if (isCached(from)) {
      return List.of(entries.get(offsetOf(from)));
    }
    List<LogEntry> stored = host.read(from, READ_BYTES);
    return stored.subList(0, (int) Math.min(stored.size(), through - from + 1));
  }

  /** Returns the latest configuration, which holds whether or not it is committed (section 6). */
  GroupConfiguration configuration() {
    return configurations.lastEntry().getValue();
  }

  long configurationIndex() {
    return configurations.lastKey();
  }

  GroupConfiguration configurationAt(long index) {
    return configurations.floorEntry(index).getValue();
  }

  void append(List<LogEntry> added) {
    for (LogEntry each : added) {
      entries.add(each);
      sizeBytes += each.sizeBytes();
      lastIndex++;
      if (each.term() != lastTerm) {
        lastTerm = each.term();
        terms.put(lastIndex, lastTerm);
      }
      if (each.kind() == LogEntry.Kind.CONFIGURATION) {
        configurations.put(lastIndex(), GroupConfiguration.decode(each.data()));
      }
      if (sizeBytes > host.maxCachedBytes()) {
        evict();
      }
    }
  }

  /** Shrinks the cache to half of its limit, or to the last entry. */
  private void evict() {
    int count = 0;
    long excess = sizeBytes - host.maxCachedBytes() / 2;
    while (excess > 0 && count < entries.size() - 1) {
      excess -= entries.get(count++).sizeBytes();
    }
    remove(entries.subList(0, count));
  }

  /** Returns the entries from an index on: at least one if there is any, then by size. */
  List<LogEntry> slice(long from, int maxBytes) {
    if (!isCached(from)) {
      return host.read(from, maxBytes);
    }
    int first = offsetOf(from);
    int end = first;
    for (long size = 0; end < entries.size(); end++) {
      size += entries.get(end).sizeBytes();
      if (size > maxBytes && end > first) {
        break;
      }
    }
    return List.copyOf(entries.subList(first, end));
  }

  void truncateFrom(long index) {
    lastTerm = termAt(index - 1);
    remove(entries.subList(offsetOf(index), entries.size()));
    lastIndex = index - 1;
    terms.tailMap(index, true).clear();
    configurations.tailMap(index, true).clear();
  }

  /** Forgets the entries up to an index, which a snapshot includes. */
  void compact(long through) {
    terms.put(through, termAt(through));
    terms.headMap(through).clear();
    remove(entries.subList(0, offsetOf(through + 1)));
    configurations.headMap(configurations.floorKey(through), false).clear();
    baseIndex = through;
  }

  /** Returns whether the log has the last entry of a snapshot. */
  boolean contains(SnapshotMetadata snapshot) {
    return snapshot.index() >= baseIndex
        && snapshot.index() <= lastIndex()
        && termAt(snapshot.index()) == snapshot.term();
  }

  /**
   * Begins after a snapshot. Entries that follow it remain if the log agrees with it (paper, figure
   * 13, steps 6 and 7).
   */
  void replaceBy(SnapshotMetadata snapshot) {
    if (contains(snapshot)) {
      compact(snapshot.index());
      configurations.headMap(snapshot.index(), true).clear();
    } else {
      remove(entries);
      configurations.clear();
      terms.clear();
      terms.put(snapshot.index(), snapshot.term());
      lastIndex = snapshot.index();
      lastTerm = snapshot.term();
    }
    configurations.put(snapshot.index(), snapshot.configuration());
    baseIndex = snapshot.index();
  }

  private void remove(List<LogEntry> part) {
    part.forEach(each -> sizeBytes -= each.sizeBytes());
    part.clear();
  }
}

package io.cusinart.sharding.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a simulated member: an ordered list of writes of which a crash keeps a prefix, and
 * the file of the latest snapshot, which is written independently. Not thread-safe.
 */
final class SimulatedDisk {

  /** A snapshot with its content. */
  record SnapshotFile(SnapshotMetadata metadata, String content) {}

  private sealed interface Write {}

  private record SavedTerm(long term, long votedFor) implements Write {}

  private record Appended(long firstIndex, List<LogEntry> entries) implements Write {}

  private record TruncatedFrom(long index) implements Write {}

  private record TruncatedThrough(long index) implements Write {}

  private final List<Write> writes;
  private int durable;
  private LogPosition tombstone = LogPosition.ZERO;
  @Nullable SnapshotFile snapshot;

  SimulatedDisk() {
    this(List.of(), null);
  }

  private SimulatedDisk(List<Write> writes, @Nullable SnapshotFile snapshot) {
    this.writes = new ArrayList<>(writes);
    this.durable = writes.size();
    this.snapshot = snapshot;
  }

  /** Returns the disk after a crash, which keeps some of the writes that were not yet durable. */
  SimulatedDisk afterCrash(Random random) {
    int kept = durable + random.nextInt(writes.size() - durable + 1);
    var next = new SimulatedDisk(writes.subList(0, kept), snapshot);
    next.tombstone = tombstone;
    return next;
  }

  /** Returns the disk after damage to a log with this end: only term and vote are kept. */
  SimulatedDisk afterDamage(LogPosition end) {
    var next =
        new SimulatedDisk(writes.stream().filter(SavedTerm.class::isInstance).toList(), null);
    next.tombstone = tombstone.max(end);
    return next;
  }

  int size() {
    return writes.size();
  }

  void makeDurable(int size) {
    durable = Math.max(durable, size);
  }

  void saveTerm(long term, long votedFor) {
    writes.add(new SavedTerm(term, votedFor));
  }

  void append(long firstIndex, List<LogEntry> entries) {
    writes.add(new Appended(firstIndex, entries));
  }

  /** Returns the entry that was written last at an index. */
  List<LogEntry> read(long index) {
    for (Write each : writes.reversed()) {
      if (each instanceof Appended(long first, List<LogEntry> entries) && first <= index) {
        return List.of(entries.get((int) (index - first)));
      }
    }
    throw new AssertionError("the log has no entry " + index);
  }

  void truncateFrom(long index) {
    writes.add(new TruncatedFrom(index));
  }

  void truncateThrough(long index) {
    writes.add(new TruncatedThrough(index));
  }

  /** Gives a new member what is on the disk. */
  void recover(RaftMember member) {
    long term = 0;
    long votedFor = RaftMember.NOBODY;
    long first = 1;
    var log = new ArrayList<LogEntry>();
    for (Write each : writes) {
      switch (each) {
        case SavedTerm saved -> {
          term = saved.term;
          votedFor = saved.votedFor;
        }
        case Appended appended -> {
          if (appended.firstIndex != first + log.size()) {
            throw new AssertionError("the log has a gap before index " + appended.firstIndex);
          }
          log.addAll(appended.entries);
        }
        case TruncatedFrom(long index) -> log.subList((int) (index - first), log.size()).clear();
        case TruncatedThrough(long index) -> {
          log.subList(0, (int) Math.min(index + 1 - first, log.size())).clear();
          first = index + 1;
        }
      }
    }
    member.setTombstone(tombstone);
    member.recover(term, votedFor, snapshot == null ? null : snapshot.metadata, first, log);
  }
}

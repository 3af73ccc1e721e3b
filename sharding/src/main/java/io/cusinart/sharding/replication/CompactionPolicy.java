package io.cusinart.sharding.replication;

import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftMember;
import io.cusinart.sharding.raft.SnapshotMetadata;

/** The rules for when a replica writes a snapshot and how far it cuts its log. Not thread-safe. */
final class CompactionPolicy {

  /** All logs of a service together get this part of the heap before they are cut. */
  private static final int HEAP_DIVISOR = 8;

  private static final long MIN_LIMIT_BYTES = 256 * 1_024;

  /** Memory that an entry takes besides its data, roughly. */
  private static final int ENTRY_OVERHEAD_BYTES = 48;

  /** A log may grow to this multiple of its limit for a follower that is behind. */
  private static final int MAX_GROWTH = 4;

  private final long limitBytes;
  private final long stallBytes;
  private long appliedBytes;

  CompactionPolicy(ShardSettings settings, long heapBytes) {
    long share = heapBytes / HEAP_DIVISOR / settings.space().shards();
    this.stallBytes = Math.max(MIN_LIMIT_BYTES, share / 2);
    this.limitBytes = Math.min(settings.snapshotBytes(), Math.max(MIN_LIMIT_BYTES, share));
  }

  void onApplied(LogEntry entry) {
    appliedBytes += entry.data().length + ENTRY_OVERHEAD_BYTES;
  }

  /** Returns whether commands must wait for a snapshot in progress, lest the log fill the heap. */
  boolean outrunsSnapshot() {
    return appliedBytes > stallBytes;
  }

  void onSnapshot() {
    appliedBytes = 0;
  }

  /**
   * Returns whether a snapshot is due. One that is being sent is not replaced while the log is of
   * bearable size, since its transfer would begin anew.
   *
   * @param latestBytes size of the latest snapshot
   * @param requested whether the storage asks for a shorter log
   */
  boolean isSnapshotDue(RaftMember raft, long latestBytes, boolean requested) {
    return appliedBytes > (requested ? 0 : limitBytes)
        && (!raft.isSendingSnapshot() || isOverlong(raft, latestBytes));
  }

  /** Returns the index through which the log is cut: not beyond the slowest live follower. */
  long compactionIndex(RaftMember raft, SnapshotMetadata latest) {
    return isOverlong(raft, latest.sizeBytes())
        ? latest.index()
        : Math.min(latest.index(), raft.leastLiveMatchIndex());
  }

  private boolean isOverlong(RaftMember raft, long latestBytes) {
    return raft.logBytes() > MAX_GROWTH * limitBytes + latestBytes;
  }
}

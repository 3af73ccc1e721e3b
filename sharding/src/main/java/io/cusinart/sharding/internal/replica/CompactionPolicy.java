package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.raft.LogEntry;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The rules for when a replica writes a snapshot and how far it cuts its log. Not thread-safe.
 *
 * <p>A snapshot is due when the log has grown by the size of the previous snapshot (thesis 5.1.2),
 * so the bytes written to snapshots are linear in the bytes of commands.
 */
public final class CompactionPolicy {

  /** The cached entries of all logs of a service take at most this part of the heap. */
  private static final int HEAP_DIVISOR = 8;

  private static final long MIN_LIMIT_BYTES = 256 * 1_024;

  /** Memory that an entry takes besides its data, roughly. */
  private static final int ENTRY_OVERHEAD_BYTES = 48;

  /** A log may grow by this multiple of its limit for a follower that is behind. */
  private static final int MAX_GROWTH = 4;

  /** A log on disk may grow by this much more. */
  private static final long CATCH_UP_BYTES = 512L << 20;

  /** If space is scarce, a log is replaced when it has reached this part of the snapshot. */
  private static final int EARLY_DIVISOR = 4;

  private final boolean inMemory;
  private final long minLimitBytes;
  private final long minStallBytes;

  /** Sizes of the log between earlier snapshots, by their last index, until they are cut. */
  private final NavigableMap<Long, Long> retained = new TreeMap<>();

  private long appliedBytes;
  private long snapshotBytes;
  private long stateBytes;
  private long peakStateBytes;

  /**
   * Creates the policy of one replica.
   *
   * @param inMemory true if the node has no disk, so that the whole log is in the heap
   */
  public CompactionPolicy(ShardSettings settings, long heapBytes, boolean inMemory) {
    long share = heapBytes / HEAP_DIVISOR / settings.space().shards();
    this.inMemory = inMemory;
    this.minStallBytes = Math.max(MIN_LIMIT_BYTES, share / 2);
    this.minLimitBytes = Math.min(settings.snapshotBytes(), Math.max(MIN_LIMIT_BYTES, share));
  }

  long maxCachedBytes() {
    return minLimitBytes;
  }

  private long limitBytes() {
    return Math.max(minLimitBytes, proportionalBytes());
  }

  private long proportionalBytes() {
    return inMemory ? snapshotBytes / EARLY_DIVISOR : snapshotBytes;
  }

  public void onApplied(LogEntry entry) {
    appliedBytes += entry.data().length + ENTRY_OVERHEAD_BYTES;
  }

  /** Records the sizes of the latest snapshot and of the state, which is negative if unknown. */
  void onSizes(long newSnapshotBytes, long newStateBytes) {
    snapshotBytes = newSnapshotBytes;
    stateBytes = newStateBytes;
    peakStateBytes = Math.max(peakStateBytes, stateBytes);
  }

  /** Returns true if commands must wait for a snapshot in progress, because the next one is due. */
  boolean outrunsSnapshot() {
    return appliedBytes > Math.max(minStallBytes, proportionalBytes());
  }

  /** Records that a snapshot was started or restored. */
  public void onSnapshot(long index, long newStateBytes) {
    retained.merge(index, appliedBytes, Long::sum);
    appliedBytes = 0;
    peakStateBytes = newStateBytes;
  }

  /**
   * Returns whether a snapshot is due. One that is being sent is not replaced while the log is
   * within its limit, since its transfer would restart.
   *
   * @param requested whether the storage asks for a shorter log
   */
  public boolean isSnapshotDue(boolean sending, boolean requested) {
    long limit = requested ? snapshotBytes / EARLY_DIVISOR : limitBytes();
    return appliedBytes > (hasShrunk() ? 0 : limit) && (!sending || isOverlong());
  }

  /** Returns true if the state has halved, so that most of the snapshot and the log is garbage. */
  private boolean hasShrunk() {
    return stateBytes >= 0 && peakStateBytes > 2 * stateBytes + MIN_LIMIT_BYTES;
  }

  /**
   * Returns the index through which the caller cuts the log.
   *
   * @param followerIndex last index of the slowest follower that needs the log
   */
  public long cut(long snapshotIndex, long followerIndex) {
    long index = isOverlong() ? snapshotIndex : Math.min(snapshotIndex, followerIndex);
    retained.headMap(index, true).clear();
    return index;
  }

  private boolean isOverlong() {
    long logBytes = appliedBytes + retained.values().stream().mapToLong(Long::longValue).sum();
    return logBytes > MAX_GROWTH * limitBytes() + (inMemory ? snapshotBytes : CATCH_UP_BYTES);
  }
}

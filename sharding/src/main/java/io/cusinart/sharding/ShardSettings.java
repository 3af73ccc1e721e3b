package io.cusinart.sharding;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * Settings of {@link ReplicatedShards}. Immutable.
 *
 * <p>The defaults are 12 shards with 3 replicas, a timeout of 10 s, 16 MiB between snapshots, 10
 * minutes before a dead node is replaced, and batching. A log grows at least by the size of its
 * previous snapshot, or by a quarter of that without a data directory. Up to {@code snapshotBytes}
 * of it are cached. If all caches would take over an eighth of the heap, a lower value applies to
 * both the caches and the snapshots.
 *
 * @param space number of shards and replicas, fixed when the shards are first used
 * @param timeout time within which a command or query is carried out or fails
 * @param snapshotBytes size of a shard's log at which it is replaced by a snapshot
 * @param replaceAfter time after which a dead node's replicas are made anew on another node
 * @param batching whether commands that wait share a log entry; otherwise each gets its own
 */
public record ShardSettings(
    HashSpace space, Duration timeout, int snapshotBytes, Duration replaceAfter, boolean batching) {

  /** The settings that suit most services. */
  public static final ShardSettings DEFAULT =
      new ShardSettings(
          new HashSpace(HashSpace.DEFAULT_SHARDS, HashSpace.DEFAULT_REPLICAS),
          Duration.ofSeconds(10),
          16 << 20,
          Duration.ofMinutes(10));

  private static final int MIN_SNAPSHOT_BYTES = 1_024;

  /** Checks the values. */
  public ShardSettings {
    requireNonNull(space, "space");
    if (!timeout.isPositive() || replaceAfter.isNegative()) {
      throw new IllegalArgumentException(
          "timeout %s must be positive and replaceAfter %s not negative"
              .formatted(timeout, replaceAfter));
    }
    if (snapshotBytes < MIN_SNAPSHOT_BYTES) {
      throw new IllegalArgumentException(
          "snapshotBytes must be at least %d but is %d"
              .formatted(MIN_SNAPSHOT_BYTES, snapshotBytes));
    }
  }

  /** Creates settings with batching. */
  public ShardSettings(
      HashSpace space, Duration timeout, int snapshotBytes, Duration replaceAfter) {
    this(space, timeout, snapshotBytes, replaceAfter, true);
  }

  /** Returns a copy with this number of shards and replicas. */
  public ShardSettings withSpace(HashSpace newSpace) {
    return new ShardSettings(newSpace, timeout, snapshotBytes, replaceAfter, batching);
  }

  /** Returns a copy with this timeout. */
  public ShardSettings withTimeout(Duration newTimeout) {
    return new ShardSettings(space, newTimeout, snapshotBytes, replaceAfter, batching);
  }

  /** Returns a copy with this size of a log before a snapshot. */
  public ShardSettings withSnapshotBytes(int newSnapshotBytes) {
    return new ShardSettings(space, timeout, newSnapshotBytes, replaceAfter, batching);
  }

  /** Returns a copy with this time before a dead node is replaced. */
  public ShardSettings withReplaceAfter(Duration newReplaceAfter) {
    return new ShardSettings(space, timeout, snapshotBytes, newReplaceAfter, batching);
  }

  /** Returns a copy with or without batching. */
  public ShardSettings withBatching(boolean newBatching) {
    return new ShardSettings(space, timeout, snapshotBytes, replaceAfter, newBatching);
  }
}

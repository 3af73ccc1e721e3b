package io.cusinart.sharding.entity;

import static java.util.Objects.requireNonNull;

import io.cusinart.sharding.ShardSettings;
import java.time.Duration;

/**
 * Settings of {@link Entities}, which must be the same on all nodes. Immutable.
 *
 * @param shards settings of the shards that hold the stored entities
 * @param maxMemoryBytes memory for stored entities on each worker; 0 for a quarter of the smallest
 *     worker's heap
 * @param keyRetention time for which an idempotency key is remembered, at most 365 days
 */
public record EntitySettings(ShardSettings shards, long maxMemoryBytes, Duration keyRetention) {

  /** The default shards, a quarter of the heap, and a retention of one hour. */
  public static final EntitySettings DEFAULT =
      new EntitySettings(ShardSettings.DEFAULT, 0, Duration.ofHours(1));

  private static final int MAX_RETENTION_DAYS = 365;

  /** Checks the values. */
  public EntitySettings {
    requireNonNull(shards, "shards");
    if (maxMemoryBytes < 0) {
      throw new IllegalArgumentException(
          "maxMemoryBytes must be at least 0 but is " + maxMemoryBytes);
    }
    if (!keyRetention.isPositive()
        || keyRetention.compareTo(Duration.ofDays(MAX_RETENTION_DAYS)) > 0) {
      throw new IllegalArgumentException(
          "keyRetention must be positive and at most %s days but is %s"
              .formatted(MAX_RETENTION_DAYS, keyRetention));
    }
  }

  /** Returns a copy with these shard settings. */
  public EntitySettings withShards(ShardSettings newShards) {
    return new EntitySettings(newShards, maxMemoryBytes, keyRetention);
  }

  /** Returns a copy with this memory limit. */
  public EntitySettings withMaxMemoryBytes(long newMaxMemoryBytes) {
    return new EntitySettings(shards, newMaxMemoryBytes, keyRetention);
  }

  /** Returns a copy with this retention of idempotency keys. */
  public EntitySettings withKeyRetention(Duration newKeyRetention) {
    return new EntitySettings(shards, maxMemoryBytes, newKeyRetention);
  }
}

package io.cusinart.kvs.store;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The memory usage of a store. Each shard has an equal share of the limit. Immutable.
 *
 * @param shardBytes bytes used by each shard
 * @param shareBytes limit of one shard
 */
public record StoreMemory(List<Long> shardBytes, long shareBytes) {

  private static final double WARNING_RATIO = 0.8;
  private static final String ADVICE =
      "delete keys, raise the limit, or spread the keys over more {tags}";

  /** Copies the list. */
  public StoreMemory {
    shardBytes = List.copyOf(shardBytes);
  }

  /** Returns the bytes used by all shards. */
  public long usedBytes() {
    return shardBytes.stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the shard that uses the most memory. */
  public int fullestShard() {
    return shardBytes.indexOf(Collections.max(shardBytes));
  }

  /** Returns whether a shard of this size deserves a warning. */
  public static boolean isNearlyFull(long bytes, long shareBytes) {
    return (double) bytes >= WARNING_RATIO * shareBytes;
  }

  /** Returns a warning if a shard is nearly full. */
  public Optional<String> warning() {
    int shard = fullestShard();
    long bytes = shardBytes.get(shard);
    if (!isNearlyFull(bytes, shareBytes)) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "shard %d of the key-value store uses %d %% of %s and refuses writes beyond it; %s",
            shard,
            100 * bytes / shareBytes,
            describeShare(shareBytes, shardBytes.size()),
            ADVICE));
  }

  /** Returns the message for a write that does not fit into its shard. */
  static String refusal(int shard, long shareBytes, int shards) {
    return String.format(
        Locale.ROOT,
        "the store has reached its limit in shard %d: the write would exceed %s; %s",
        shard,
        describeShare(shareBytes, shards),
        ADVICE);
  }

  private static String describeShare(long shareBytes, int shards) {
    return String.format(
        Locale.ROOT, "its share of %d bytes (1/%d of cusinart.kvs.max-memory)", shareBytes, shards);
  }
}

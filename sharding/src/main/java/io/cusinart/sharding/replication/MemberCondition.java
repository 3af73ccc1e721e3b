package io.cusinart.sharding.replication;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The capacity of a member and the state of its replicas, as it reports them. Immutable.
 *
 * @param removing whether the node is being removed permanently, rather than stopped
 * @param heapBytes its maximum heap; half of it without a disk, since snapshots take the rest
 * @param shardBytes the approximate size of its replica of each shard
 * @param damaged shards of which it has lost entries by which it still votes
 */
record MemberCondition(
    boolean removing,
    Content content,
    long heapBytes,
    long freeDiskBytes,
    List<Long> shardBytes,
    List<Integer> damaged) {

  /** Sizes are rounded to so many bits, so that not every write causes a report. */
  private static final int SIGNIFICANT_BITS = 6;

  /** The content of some replicas. That of several together is the greatest. */
  enum Content {
    /** All entries are applied, and the state is empty. */
    EMPTY,
    /** No data is known, but some entries are not applied or some replicas do not run. */
    UNKNOWN,
    DATA;

    Content max(Content other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  /** Returns the condition of a member that has not opened its replicas yet. */
  static MemberCondition starting(long heapBytes) {
    return new MemberCondition(false, Content.UNKNOWN, heapBytes, 0, List.of(), List.of());
  }

  /** Returns the condition of this node. */
  static MemberCondition measure(
      boolean removing,
      long heapBytes,
      ReplicaDisk disk,
      MemberDirectory directory,
      LocalReplicas replicas) {
    boolean sound = disk.failure().isEmpty() && replicas.failure().isEmpty();
    Content content = sound ? Content.EMPTY : Content.UNKNOWN;
    var sizes = new ArrayList<Long>();
    var damaged = new ArrayList<Integer>();
    List<PartitionTable.Row> rows = directory.table().rows();
    for (int shard = 0; shard < rows.size(); shard++) {
      ShardReplica replica = replicas.get(shard);
      sizes.add(replica == null ? 0 : round(replica.stateBytes()));
      if (replica != null || rows.get(shard).includes(directory.self())) {
        content = content.max(contentOf(replica));
      }
      if (replicas.statusOf(shard).behindTombstone()) {
        damaged.add(shard);
      }
    }
    long free = disk.directory().map(each -> each.toFile().getUsableSpace()).orElse(Long.MAX_VALUE);
    return new MemberCondition(
        removing,
        content,
        disk.isVolatile() ? heapBytes / 2 : heapBytes,
        round(free),
        sizes,
        damaged);
  }

  private static Content contentOf(@Nullable ShardReplica replica) {
    if (replica == null) {
      return Content.UNKNOWN;
    }
    ReplicaStatus status = replica.status();
    boolean applied =
        replica.failure().isEmpty()
            && !status.behindTombstone()
            && status.commitIndex() == status.last().index();
    if (replica.stateBytes() > (applied ? 0 : 1)) { // Unapplied commands count as one byte.
      return Content.DATA;
    }
    return applied ? Content.EMPTY : Content.UNKNOWN;
  }

  private static long round(long bytes) {
    int dropped = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(bytes) - SIGNIFICANT_BITS);
    return bytes >> dropped << dropped;
  }

  long bytesOf(int shard) {
    return shard < shardBytes.size() ? shardBytes.get(shard) : 0;
  }
}

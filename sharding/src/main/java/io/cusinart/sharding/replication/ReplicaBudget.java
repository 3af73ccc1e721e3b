package io.cusinart.sharding.replication;

import io.cusinart.sharding.internal.directory.MemberCondition;
import io.cusinart.sharding.internal.directory.PartitionTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The memory and disk space that members have for replicas, spent first-fit in the order of the
 * shards during one assignment. The data of a member's other services counts too. Members that
 * report no capacity have no limit. Not thread-safe.
 */
final class ReplicaBudget {

  /** Heap that a node needs without any replica. */
  private static final long RESERVED_BYTES = 32L << 20;

  /** Share of the remaining heap up to which a member takes further replicas. */
  private static final double LOW_WATERMARK = 0.65;

  /** Share above which it gives up replicas that a member with a larger heap also has. */
  private static final double HIGH_WATERMARK = 0.75;

  /** Heaps within this factor count as equal, since collectors report one -Xmx differently. */
  private static final double HEAP_TOLERANCE = 1.15;

  /**
   * Share of its budget that a member fills if it cannot hold all shards, so that they can grow.
   */
  private static final double PARTIAL_SHARE = 0.75;

  /** Equal data of other services can differ by this factor, since it is measured on each node. */
  private static final double SIZE_TOLERANCE = 1.05;

  /** A replica keeps a snapshot and a log of that size while it writes the next, larger one. */
  private static final int COPIES_ON_DISK = 4;

  private final PartitionTable table;
  private final Map<Long, MemberCondition> members;
  private final long[] sizes;
  private final Map<Long, Long> held = new HashMap<>();
  private final Map<Long, Long> arriving = new HashMap<>();
  private final Map<Integer, Set<Long>> overloaded = new HashMap<>();

  ReplicaBudget(PartitionTable table, Map<Long, MemberCondition> members) {
    this.table = table;
    this.members = members;
    this.sizes = IntStream.range(0, table.rows().size()).mapToLong(this::sizeOf).toArray();
    for (int shard = 0; shard < sizes.length; shard++) {
      for (long voter : table.rowOf(shard).members().voters()) {
        if (wouldGiveUp(voter, shard)) {
          overloaded.computeIfAbsent(shard, _ -> new HashSet<>()).add(voter);
        } else {
          held.merge(voter, sizes[shard], Long::sum);
        }
      }
    }
  }

  private Stream<MemberCondition> votersOf(int shard) {
    return table.rowOf(shard).members().voters().stream()
        .flatMap(each -> Stream.ofNullable(members.get(each)));
  }

  private long sizeOf(int shard) {
    return votersOf(shard).mapToLong(each -> each.bytesOf(shard)).reduce(0, Math::max);
  }

  /** Returns the voters of a shard that must give it up. */
  Set<Long> overloadedBy(int shard) {
    return overloaded.getOrDefault(shard, Set.of());
  }

  /** Returns whether a member can keep or take a replica, in addition to those spent so far. */
  boolean fits(long member, int shard) {
    MemberCondition condition = members.get(member);
    PartitionTable.Row row = table.rowOf(shard);
    if (condition == null || row.members().isVoter(member) || sizes[shard] == 0) {
      return !overloadedBy(shard).contains(member);
    }
    long limit = Math.max(capacityOf(condition), provenBytes(member, condition));
    long disk = (arriving.getOrDefault(member, 0L) + sizes[shard]) * COPIES_ON_DISK;
    // A learner has passed the test of the disk before its copy began to use the space.
    return loadWith(member, shard) <= limit
        && !wouldGiveUp(member, shard)
        && (row.includes(member) || disk <= condition.freeDiskBytes());
  }

  /** Counts a shard towards the load of those owners that do not have it yet. */
  void spend(int shard, List<Long> owners) {
    owners.stream()
        .filter(each -> !table.rowOf(shard).members().isVoter(each))
        .forEach(each -> arriving.merge(each, sizes[shard], Long::sum));
  }

  private long loadWith(long member, int shard) {
    MemberCondition condition = members.get(member);
    return (condition == null ? 0 : condition.otherBytes())
        + held.getOrDefault(member, 0L)
        + arriving.getOrDefault(member, 0L)
        + sizes[shard];
  }

  /** Returns the load up to which a member takes replicas without making the service full. */
  private long capacityOf(MemberCondition condition) {
    long capacity = shareOf(condition, LOW_WATERMARK);
    MemberCondition.Memory memory = condition.memory();
    if (memory == null || memory.limitBytes() == 0) {
      return capacity;
    }
    boolean holdsAll = memory.otherBytes() + LongStream.of(sizes).sum() <= memory.limitBytes();
    return holdsAll ? capacity : Math.min(capacity, (long) (PARTIAL_SHARE * memory.limitBytes()));
  }

  /** Returns the most that a member with no larger heap holds, so that equals can replace it. */
  private long provenBytes(long member, MemberCondition condition) {
    return members.entrySet().stream()
        .filter(each -> each.getKey() != member && !isLarger(each.getValue(), condition))
        .mapToLong(each ->
            held.getOrDefault(each.getKey(), 0L)
                + (long) (SIZE_TOLERANCE * each.getValue().otherBytes()))
        .reduce(0, Math::max);
  }

  private boolean wouldGiveUp(long member, int shard) {
    MemberCondition condition = members.get(member);
    return condition != null
        && loadWith(member, shard) > shareOf(condition, HIGH_WATERMARK)
        && votersOf(shard).anyMatch(each -> !each.removing() && isLarger(each, condition));
  }

  private static boolean isLarger(MemberCondition one, MemberCondition other) {
    return one.heapBytes() > other.heapBytes() * HEAP_TOLERANCE;
  }

  private static long shareOf(MemberCondition condition, double share) {
    long heap = condition.heapBytes();
    return (long) (share * Math.max(heap - RESERVED_BYTES, heap / 2));
  }
}

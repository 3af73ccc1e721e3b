package io.cusinart.sharding.internal.directory;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The capacity of a member and the state of its replicas, as it reports them. Immutable.
 *
 * @param removing whether the node is being removed permanently, rather than stopped
 * @param heapBytes its maximum heap; half of it without a disk, since snapshots take the rest
 * @param shardBytes the approximate size of its replica of each shard
 * @param damaged shards of which it has lost entries by which it still votes
 * @param copiedBytes the size of the files that it has copied from others since it started
 * @param memory its limits for stored data; null while it starts
 */
public record MemberCondition(
    boolean removing,
    Content content,
    long heapBytes,
    long freeDiskBytes,
    List<Long> shardBytes,
    List<Integer> damaged,
    long copiedBytes,
    @Nullable Memory memory) {

  /**
   * The limits of a member for stored data, in its heap and on its disk.
   *
   * @param otherBytes the data that its other services store in the heap
   * @param limitBytes the size of all data at which this service refuses writes; 0 if it never does
   * @param reservedDiskBytes the free space that new data must leave
   */
  public record Memory(long otherBytes, long limitBytes, long reservedDiskBytes) {}

  /** Creates the condition of a member that has copied no files. */
  public MemberCondition(
      boolean removing,
      Content content,
      long heapBytes,
      long freeDiskBytes,
      List<Long> shardBytes,
      List<Integer> damaged) {
    this(removing, content, heapBytes, freeDiskBytes, shardBytes, damaged, 0, null);
  }

  /** The content of some replicas. That of several together is the greatest. */
  public enum Content {
    /** All entries are applied, and the state is empty. */
    EMPTY,
    /** No data is known, but some entries are not applied or some replicas do not run. */
    UNKNOWN,
    DATA;

    public Content max(Content other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  /** Returns the condition of a member that has not opened its replicas yet. */
  static MemberCondition starting(long heapBytes) {
    return new MemberCondition(false, Content.UNKNOWN, heapBytes, 0, List.of(), List.of());
  }

  /** Returns whether another condition has the same shards, content and faults. */
  public boolean differsOnlyInSizes(MemberCondition other) {
    return removing == other.removing
        && content == other.content
        && shardBytes.size() == other.shardBytes.size()
        && damaged.equals(other.damaged)
        && lacksDiskSpace() == other.lacksDiskSpace();
  }

  /** Returns the free space that new data must leave. */
  public long reservedDiskBytes() {
    return memory == null ? 0 : memory.reservedDiskBytes();
  }

  /** Returns the free space beyond the reserve, which is negative if the reserve is in use. */
  public long spareDiskBytes() {
    return freeDiskBytes - reservedDiskBytes();
  }

  /** Returns whether the disk has reached its reserve. */
  public boolean lacksDiskSpace() {
    return spareDiskBytes() < 0;
  }

  public long bytesOf(int shard) {
    return shard < shardBytes.size() ? shardBytes.get(shard) : 0;
  }

  public long otherBytes() {
    return memory == null ? 0 : memory.otherBytes();
  }
}

package io.cusinart.sharding.internal.directory;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The news that a worker sends to the others whenever it changes. Immutable.
 *
 * @param sequence number that grows with each report of a node
 * @param history the durable generations of its disk
 * @param names the node of each member that it knows
 * @param retired members whose disk was found to be restored from a backup
 * @param versions the versions of the service's commands; null in {@link #NONE}
 * @param condition capacity and state of its replicas; null in {@link #NONE}
 */
public record MemberReport(
    long sequence,
    Availability availability,
    DiskHistory history,
    PartitionTable table,
    List<Name> names,
    List<Long> retired,
    VersionGate.@Nullable Versions versions,
    @Nullable MemberCondition condition) {

  /** The report that is assumed of a state without one. */
  static final MemberReport NONE =
      new MemberReport(
          0,
          Availability.SERVING,
          DiskHistory.EMPTY,
          PartitionTable.EMPTY,
          List.of(),
          List.of(),
          null,
          null);

  /**
   * The node of a member.
   *
   * @param location null for a member with a disk
   */
  public record Name(long id, String node, @Nullable MemberLocation location) {}

  /** The ability of a node to hold replicas. */
  public enum Availability {
    /** It can lead, and take further replicas. */
    SERVING,
    /**
     * It keeps its replicas but should not lead: its disk is slow, full or broken, or it closes.
     */
    IMPAIRED,
    /** Its directory is a copy, and it takes no part until the others have checked its history. */
    UNVERIFIED,
    /** It stops or is being removed, so that its replicas move immediately. */
    LEAVING
  }
}

package io.cusinart.sharding.replication;

import io.cusinart.core.node.memory.MemoryReport;
import io.cusinart.sharding.internal.directory.MemberCondition;
import io.cusinart.sharding.internal.directory.MemberCondition.Content;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ReplicaStatus;
import io.cusinart.sharding.internal.replica.ShardReplica;
import io.cusinart.sharding.internal.storage.DiskReserve;
import io.cusinart.sharding.internal.storage.ReplicaDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Measures the condition that this node reports to the other members. Stateless. */
final class LocalCondition {

  /** Sizes are rounded to so many bits, so that not every write causes a report. */
  private static final int SIGNIFICANT_BITS = 6;

  /** Copied bytes are reported in steps of 256 MiB. */
  private static final int COPIED_UNIT_BITS = 28;

  private LocalCondition() {}

  /** Returns the condition of this node. */
  static MemberCondition measure(
      boolean removing,
      long heapBytes,
      ReplicaDisk disk,
      MemberDirectory directory,
      LocalReplicas replicas,
      long copiedBytes) {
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
    DiskReserve reserve = disk.measureReserve();
    return new MemberCondition(
        removing,
        content,
        disk.isVolatile() ? heapBytes / 2 : heapBytes,
        round(reserve.freeBytes()),
        sizes,
        damaged,
        copiedBytes >> COPIED_UNIT_BITS << COPIED_UNIT_BITS,
        memoryOf(disk.memory().report(), disk.service(), reserve));
  }

  /**
   * Returns whether the disk has reached or left its reserve since this node's last report. Writers
   * could use up the whole reserve before the next regular one.
   */
  static boolean hasCrossedReserve(ReplicaDisk disk, MemberDirectory directory) {
    return directory
        .conditionOf(directory.self())
        .filter(reported -> hasCrossedReserve(disk, reported))
        .isPresent();
  }

  private static boolean hasCrossedReserve(ReplicaDisk disk, MemberCondition reported) {
    DiskReserve now = disk.measureReserve();
    return (round(now.freeBytes()) < now.reservedBytes()) != reported.lacksDiskSpace();
  }

  private static MemberCondition.Memory memoryOf(
      MemoryReport report, String service, DiskReserve reserve) {
    Optional<MemoryReport.Usage> own = report.usageOf(service);
    return new MemberCondition.Memory(
        round(report.storedBytes() - own.map(MemoryReport.Usage::storedBytes).orElse(0L)),
        own.filter(each -> each.ownLimitBytes() > 0).isPresent() ? report.limitBytes() : 0,
        reserve.reservedBytes());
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
}

package io.cusinart.files.internal.repair;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.internal.chunks.StorageNode;
import io.cusinart.files.internal.chunks.StorageReport;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.DirectoryReply.HolderGroup;
import io.cusinart.files.internal.directory.DirectoryReply.Summary;
import io.cusinart.files.internal.objects.LeasedSpace;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state of the whole store, as {@code cusinart files status} shows it. Immutable.
 *
 * @param missingCopies copies that the running nodes could have and do not, plus those of holders
 *     that are down
 * @param unreachableChunks chunks whose holders are all down
 * @param lostKeys some objects of which a chunk has no intact copy
 */
public record StoreStatus(
    long buckets,
    long objects,
    long bytes,
    long directoryBytes,
    long missingCopies,
    long unreachableChunks,
    List<String> lostKeys,
    List<NodeLine> nodes) {

  /**
   * A node that runs the store or holds chunks.
   *
   * @param state up, checking, full, leaving, suspected or down
   * @param shortage the reason why the node has no space for chunks, or empty
   * @param leasedBytes deleted or replaced data that the node keeps until its lease has ended
   */
  public record NodeLine(
      String name,
      String state,
      long chunks,
      long freeBytes,
      long missing,
      long foreignFiles,
      String shortage,
      long leasedBytes) {}

  /** Combines the totals of all shards with the reports of the nodes. */
  static StoreStatus of(List<Summary> shards, List<StorageNode> members, LeasedSpace leased) {
    Set<String> present = members.stream().map(StorageNode::name).collect(Collectors.toSet());
    long possible = members.stream().filter(each -> !each.report().leaving()).count();
    var held = new TreeMap<String, Long>();
    present.forEach(each -> held.put(each, 0L));
    long missing =
        members.stream().mapToLong(each -> each.report().findings().missingCopies()).sum();
    long unreachable = 0;
    for (HolderGroup group : shards.stream().flatMap(each -> each.groups().stream()).toList()) {
      long alive = group.holders().stream().filter(present::contains).count();
      long wanted = Math.min(ChunkLocation.COPIES, Math.max(possible, group.holders().size()));
      missing += group.chunks() * Math.max(0, wanted - alive);
      unreachable += alive == 0 ? group.chunks() : 0;
      group.holders().forEach(each -> held.merge(each, group.chunks(), Long::sum));
    }
    return new StoreStatus(
        shards.stream().mapToLong(Summary::buckets).sum(),
        shards.stream().mapToLong(Summary::objects).sum(),
        shards.stream().mapToLong(Summary::bytes).sum(),
        shards.stream().mapToLong(Summary::heapBytes).sum(),
        missing,
        unreachable,
        members.stream()
            .flatMap(each -> each.report().findings().lostKeys().stream())
            .distinct()
            .sorted()
            .toList(),
        held.entrySet().stream()
            .map(each -> lineOf(each.getKey(), each.getValue(), members, leased))
            .toList());
  }

  private static NodeLine lineOf(
      String name, long chunks, List<StorageNode> members, LeasedSpace leased) {
    for (StorageNode each : members) {
      if (each.name().equals(name)) {
        StorageReport.Findings found = each.report().findings();
        long free = each.report().freeBytes();
        String shortage = each.report().shortage();
        return new NodeLine(
            name,
            stateOf(each),
            chunks,
            free,
            found.missingCopies(),
            found.foreignFiles(),
            shortage,
            leased.bytesOn(name));
      }
    }
    return new NodeLine(name, "down", chunks, 0, chunks, 0, "", leased.bytesOn(name));
  }

  private static String stateOf(StorageNode node) {
    if (!node.responsive()) {
      return "suspected";
    } else if (node.report().leaving()) {
      return "leaving";
    } else if (node.isFull()) {
      return "full";
    }
    return node.report().findings().checked() ? "up" : "checking";
  }

  /** Returns the most serious problem with the data as one line, if there is one. */
  public Optional<String> findProblem() {
    if (!lostKeys.isEmpty()) {
      return Optional.of(
          "%s objects have lost data, such as [%s]; upload them again, or delete them"
              .formatted(lostKeys.size(), HealthIssue.oneLine(lostKeys.getFirst(), 100)));
    } else if (unreachableChunks > 0) {
      return Optional.of(
          "%s chunks are only on nodes that are down; start these nodes"
              .formatted(unreachableChunks));
    } else if (missingCopies > 0) {
      return Optional.of(
          "%s copies of chunks are missing; they are restored when their nodes are up and have space"
              .formatted(missingCopies));
    }
    return Optional.empty();
  }
}

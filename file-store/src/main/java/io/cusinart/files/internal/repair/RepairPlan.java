package io.cusinart.files.internal.repair;

import io.cusinart.files.internal.chunks.ChunkPlacement;
import io.cusinart.files.internal.chunks.StorageNode;
import io.cusinart.files.internal.directory.ChunkLocation;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides what one node does for a chunk. Copies are first added and then removed: a node that is
 * next by {@link ChunkPlacement} fetches one, and a holder gives up only its own. Pure.
 *
 * @param self the name of this node
 * @param nodes the members that run the store
 * @param isGone tests if a holder that is not a member has been absent for too long
 */
record RepairPlan(String self, List<StorageNode> nodes, Predicate<String> isGone) {

  private Optional<StorageNode> find(String name) {
    return nodes.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** Returns the holders that are to be replaced because they are dead. */
  List<String> gone(List<String> holders) {
    return holders.stream().filter(each -> find(each).isEmpty() && isGone.test(each)).toList();
  }

  /** Returns how many copies are lacking, counting those of a node that may still return. */
  int lacking(List<String> holders) {
    long leaving =
        holders.stream()
            .flatMap(each -> find(each).stream())
            .filter(each -> each.report().leaving())
            .count();
    long present = holders.stream().filter(each -> find(each).isPresent()).count();
    // While a holder leaves, an absent one does not count: its copy cannot be verified.
    long counted = leaving > 0 ? present - leaving : holders.size() - gone(holders).size();
    return ChunkLocation.COPIES - (int) counted;
  }

  /** Returns whether this node is to become a further holder. */
  boolean shouldFetch(ChunkLocation chunk) {
    int lacking = lacking(chunk.holders());
    return lacking > 0
        && ChunkPlacement.forRepair(chunk, nodes, lacking).stream()
            .anyMatch(each -> each.name().equals(self));
  }

  /** Returns the holders that are members and stay. */
  List<StorageNode> staying(ChunkLocation chunk) {
    return chunk.holders().stream()
        .flatMap(each -> find(each).stream())
        .filter(each -> !each.report().leaving())
        .toList();
  }

  /**
   * Returns the other holders whose copies must be intact before this node gives up its own; empty
   * if it keeps it.
   */
  List<String> successors(ChunkLocation chunk) {
    List<StorageNode> staying = staying(chunk);
    List<String> kept =
        ChunkPlacement.toKeep(chunk.id(), staying).stream().map(StorageNode::name).toList();
    long possible = nodes.stream().filter(each -> !each.report().leaving()).count();
    long wanted = Math.min(possible, ChunkLocation.COPIES);
    return kept.contains(self) || kept.size() < wanted ? List.of() : kept;
  }
}

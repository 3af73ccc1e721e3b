package io.cusinart.core.joining;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether a worker leaves a cluster of several workers for another cluster. Pure. */
final class MergePolicy {

  private MergePolicy() {}

  /**
   * Returns the reason to stay, if there is one. The smaller cluster joins the larger, and in a tie
   * the cluster with the lowest address stays. Doubtful workers count for the own side only, so
   * that two clusters never join each other.
   *
   * @param own the nodes of this worker's cluster
   * @param other the nodes of the inviting cluster
   * @param expected the incarnations that this worker has itself found at its seeds or former
   *     members. Without one of them, the clusters may be separate on purpose
   */
  static Optional<String> findObjection(
      List<NodeInfo> own, List<NodeInfo> other, Set<Long> expected) {
    if (other.stream().noneMatch(each -> expected.contains(each.incarnation()))) {
      return Optional.of("it reaches none of its seeds or former members in the inviting cluster");
    }
    List<NodeInfo> workers =
        own.stream().filter(each -> each.worker() && each.state() != NodeState.DOWN).toList();
    Set<Long> incarnations =
        workers.stream().map(NodeInfo::incarnation).collect(Collectors.toSet());
    if (workers.isEmpty()
        || other.stream().anyMatch(each -> incarnations.contains(each.incarnation()))) {
      return Optional.of("the members of the two clusters are still changing");
    }
    List<String> ours = workers.stream().map(NodeInfo::address).sorted().toList();
    List<String> theirs =
        other.stream()
            .filter(each -> each.worker() && each.state() == NodeState.UP)
            .map(NodeInfo::address)
            .filter(each -> !ours.contains(each))
            .sorted()
            .toList();
    boolean yields =
        theirs.size() > ours.size()
            || (theirs.size() == ours.size() && theirs.getFirst().compareTo(ours.getFirst()) < 0);
    return yields
        ? Optional.empty()
        : Optional.of("its cluster has more workers, or as many and the lowest address");
  }
}

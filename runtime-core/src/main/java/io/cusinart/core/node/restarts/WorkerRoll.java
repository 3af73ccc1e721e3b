package io.cusinart.core.node.restarts;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.MembershipView;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The workers whose permits a restart needs. Pure.
 *
 * @param workers the members in the order of their names
 * @param expected the configured number of workers; 0 if unset
 */
record WorkerRoll(List<NodeInfo> workers, int expected) {

  static WorkerRoll of(MembershipView view) {
    return new WorkerRoll(
        view.nodes().stream()
            .filter(each -> view.joined() && each.worker() && each.state() != NodeState.DOWN)
            .sorted(Comparator.comparing(each -> each.id().value()))
            .toList(),
        view.expectedWorkers());
  }

  /** Returns a number by which two workers check that they see the same incarnations. */
  long checksum() {
    return workers.stream().mapToLong(NodeInfo::incarnation).sum();
  }

  /** Returns the reason why the cluster is not at full strength. */
  Optional<String> findAbsence() {
    if (workers.isEmpty()) {
      return Optional.of("the node is not a member of its cluster");
    }
    if (workers.size() < expected) {
      return Optional.of(
          "only %s of %s workers are up (cusinart.cluster.size)"
              .formatted(workers.size(), expected));
    }
    return workers.stream()
        .filter(each -> each.state() != NodeState.UP)
        .findFirst()
        .map(each -> "%s is %s".formatted(each.id(), each.state().name().toLowerCase(Locale.ROOT)));
  }
}

package io.cusinart.childjvms.driver;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.Membership;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The workers of the cluster, as this worker sees them. Thread-safe; never blocks. */
record ClusterWorkers(Membership membership, NodeId self) {

  Stream<NodeInfo> all() {
    return membership.now().nodes().stream()
        .filter(node -> node.worker() && node.state() != NodeState.DOWN);
  }

  /** Returns the workers that are neither joining, suspected nor draining. */
  Stream<NodeInfo> up() {
    return all().filter(node -> node.state() == NodeState.UP);
  }

  Optional<String> addressOf(NodeId worker) {
    return all().filter(node -> node.id().equals(worker)).map(NodeInfo::address).findAny();
  }

  /** Returns the addresses at which a driver of this worker connects to the cluster. */
  List<String> seeds() {
    String own =
        addressOf(self)
            .orElseThrow(
                () -> DriverClient.unavailable("worker %s is not in the cluster".formatted(self)));
    // Another worker comes first, so that the driver notices a firewall in front of its ports.
    Stream<String> other =
        up().filter(node -> !node.id().equals(self)).map(NodeInfo::address).limit(1);
    return Stream.concat(other, Stream.of(own)).toList();
  }
}

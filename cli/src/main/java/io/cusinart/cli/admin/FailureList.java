package io.cusinart.cli.admin;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.faults.WorkerFailures;
import io.cusinart.core.operator.OperatorClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The failures of tasks on a cluster's workers. Immutable. */
record FailureList(List<WorkerFailures> workers) {

  static final FailureList UNKNOWN = new FailureList(List.of());

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Asks a node. One of an earlier release, or one that is not a member, reports nothing. */
  static FailureList collect(OperatorClient client) {
    try {
      String reply = client.query(WorkerFailures.SERVICE, "list", "{}", TIMEOUT);
      return new FailureList(List.of(ShardList.parse(reply, WorkerFailures[].class)));
    } catch (RuntimeFailure _) {
      return UNKNOWN;
    }
  }

  /** Returns the number of tasks that have failed on a worker, if it has replied. */
  Optional<Long> failedOn(NodeId worker) {
    return workers.stream()
        .filter(each -> each.node().equals(worker.value()))
        .map(WorkerFailures::failed)
        .findFirst();
  }
}

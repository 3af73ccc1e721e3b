package io.cusinart.cli.admin;

import io.cusinart.api.NodeId;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.submission.faults.WorkerFailures;
import java.util.List;
import java.util.Optional;

/** The failures of tasks on a cluster's workers. Immutable. */
record FailureList(List<WorkerFailures> workers) {

  static final FailureList UNKNOWN = new FailureList(List.of());

  /** Asks a node. One that is not a member reports nothing. */
  static FailureList collect(OperatorClient client) {
    return new FailureList(
        WorkerQueries.listOrEmpty(client, WorkerFailures.SERVICE, WorkerFailures[].class));
  }

  /** Returns the number of tasks that have failed on a worker, if it has replied. */
  Optional<Long> failedOn(NodeId worker) {
    return workers.stream()
        .filter(each -> each.node().equals(worker.value()))
        .map(WorkerFailures::failed)
        .findFirst();
  }
}

package io.cusinart.healing.plan;

import io.cusinart.api.NodeId;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.services.PeerId;

/**
 * A worker's reply to the reconciler. Immutable.
 *
 * @param clusterSize its value of {@code cusinart.cluster.size}
 * @param redirected whether it rejects tasks because it is about to be restarted
 * @param replicationRound the round of the latest {@code ReplicateState} that it has received
 * @param replicationPending the reason why that round is not complete here; empty if it is
 */
public record WorkerReport(
    long incarnation,
    PoolUsage usage,
    int clusterSize,
    boolean redirected,
    long replicationRound,
    String replicationPending) {

  /** Returns the incarnation that has sent this report under the given name. */
  public PeerId peer(String name) {
    return new PeerId(new NodeId(name), incarnation);
  }

  boolean needsRestart() {
    return redirected || usage.stuck();
  }
}

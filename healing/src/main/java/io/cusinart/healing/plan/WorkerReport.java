package io.cusinart.healing.plan;

import io.cusinart.api.NodeId;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.services.PeerId;
import java.time.Duration;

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

  /** The time after its start in which a worker may still be catching up. */
  static final long START_NANOS = Duration.ofMinutes(1).toNanos();

  /** Returns the incarnation that has sent this report under the given name. */
  public PeerId peer(String name) {
    return new PeerId(new NodeId(name), incarnation);
  }

  boolean needsRestart() {
    return redirected || usage.stuck();
  }

  boolean isStarting() {
    return usage.ageNanos() < START_NANOS;
  }
}

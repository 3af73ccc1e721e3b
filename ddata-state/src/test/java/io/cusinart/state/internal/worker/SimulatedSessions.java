package io.cusinart.state.internal.worker;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Metrics;
import io.cusinart.state.replica.SimulatedReplicas;

/** Creates the {@link SessionReplica} of a simulated worker, which has no engine. Stateless. */
public final class SimulatedSessions {
  private SimulatedSessions() {}

  public static SessionReplica of(SimulatedReplicas replicas, int worker, Metrics.Counter misses) {
    KernelServices node = replicas.services(worker);
    return new SessionReplica(
        replicas.get(worker).changes(), () -> {}, node.membership()::now, node.scheduler(), misses);
  }
}

package io.cusinart.state.simulation;

import io.cusinart.api.state.StateManager;
import io.cusinart.state.SimulatedWorkers;
import io.cusinart.state.internal.worker.SessionReplica;
import io.cusinart.state.internal.worker.SimulatedSessions;
import io.cusinart.state.replica.Replica;
import io.cusinart.state.replica.SimulatedReplicas;
import java.util.concurrent.atomic.LongAdder;

/** A worker from its start until it stops or is killed. Not thread-safe. */
final class WorkerRun {
  final int worker;
  final StateManager state;
  final Replica replica;
  final SessionReplica session;
  final Knowledge known = new Knowledge();

  /** The number of tokens whose writes this worker has stopped waiting for. */
  final LongAdder misses = new LongAdder();

  /** True if all workers count this one as a member, so that a call at all workers includes it. */
  boolean established;

  boolean paused;
  boolean ended;

  WorkerRun(int worker, SimulatedReplicas replicas) {
    this.worker = worker;
    this.state = SimulatedWorkers.handlesOf(replicas, worker);
    this.replica = replicas.get(worker);
    this.session = SimulatedSessions.of(replicas, worker, misses::add);
  }

  @Override
  public String toString() {
    return "worker " + worker;
  }
}

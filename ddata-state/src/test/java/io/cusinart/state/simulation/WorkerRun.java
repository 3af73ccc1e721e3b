package io.cusinart.state.simulation;

import io.cusinart.api.state.StateManager;

/** A worker from its start until it stops or is killed. Not thread-safe. */
final class WorkerRun {
  final int worker;
  final StateManager state;
  final Knowledge known = new Knowledge();

  /** True if all workers count this one as a member, so that a call at all workers includes it. */
  boolean established;

  boolean paused;
  boolean ended;

  WorkerRun(int worker, StateManager state) {
    this.worker = worker;
    this.state = state;
  }

  @Override
  public String toString() {
    return "worker " + worker;
  }
}

package io.cusinart.core.membership.heartbeats;

import io.cusinart.core.membership.monitoring.Evidence;

/** The latest results of a {@link HeartbeatMonitor}, for the node's other actors. Thread-safe. */
public final class Observations {
  private volatile Evidence evidence;

  /** Creates observations with this evidence, which stays if no monitor runs. */
  public Observations(Evidence initial) {
    this.evidence = initial;
  }

  void update(Evidence newEvidence) {
    evidence = newEvidence;
  }

  /** Returns what this node has observed of the other members. */
  public Evidence evidence() {
    return evidence;
  }
}

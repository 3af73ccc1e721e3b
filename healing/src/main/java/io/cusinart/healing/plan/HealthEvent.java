package io.cusinart.healing.plan;

import io.cusinart.healing.internal.ClusterHealth;

/** A failure or degradation of a node, with the strategy for its cause. Immutable. */
public record HealthEvent(String node, RecoveryStrategy cause) {

  /** Returns one line for operators. */
  public String describe() {
    return node + " " + cause.symptom();
  }

  /** Like {@link #describe()}, but names the issue for which a sick node needs a restart. */
  public String describe(ClusterHealth health) {
    return health
        .of(node)
        .findRestartCause()
        .filter(_ -> cause == RecoveryStrategy.SICK)
        .map(text -> node + " is sick: " + text)
        .orElseGet(this::describe);
  }
}

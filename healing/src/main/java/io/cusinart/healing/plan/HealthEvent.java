package io.cusinart.healing.plan;

/** A failure or degradation of a node, with the strategy for its cause. Immutable. */
public record HealthEvent(String node, RecoveryStrategy cause) {

  /** Returns one line for operators. */
  public String describe() {
    return node + " " + cause.symptom();
  }
}

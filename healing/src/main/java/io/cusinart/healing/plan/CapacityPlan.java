package io.cusinart.healing.plan;

/** A decision about the number of nodes. Immutable. */
public sealed interface CapacityPlan {

  /** Returns the reason, for operators. */
  String reason();

  /** Growth to this number of provisioned nodes. */
  record ScaleUp(int nodes, String reason) implements CapacityPlan {}

  /** Reduction to this number of provisioned nodes. */
  record ScaleDown(int nodes, String reason) implements CapacityPlan {}

  /** No change. */
  record Maintain(String reason) implements CapacityPlan {}
}

package io.cusinart.dataflow;

import io.cusinart.api.Target;

/** The facts about the workers on which an {@link Evaluation} depends. Thread-safe. */
@FunctionalInterface
interface WorkerProbe {

  /** Returns the capacity of the workers that match a target. Blocks. */
  ClusterCapacity capacityOf(Target target);

  /** Tests if the workers that were asked for their capacity have different zone rules. */
  default boolean zoneRulesDiffer() {
    return false;
  }
}

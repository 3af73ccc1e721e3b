package io.cusinart.core.engine;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import io.cusinart.core.internal.results.KeyedInput;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The hints that the scheduler takes from a {@link Target.Located} input. */
final class LocatedInputs {

  private LocatedInputs() {}

  /** Returns the nodes that have the data of an input; empty for other inputs. */
  static Set<NodeId> holdersOf(@Nullable Object input) {
    return unwrap(input) instanceof Target.Located located
        ? Set.copyOf(located.holders())
        : Set.of();
  }

  /** Returns the declared cost, with the size of the data unless it names a size. */
  static <I> ComputationCost costOf(DistributedComputation<I, ?> computation, I input) {
    ComputationCost cost = computation.estimateCost(input);
    return unwrap(input) instanceof Target.Located located && cost.inputBytes() == 0
        ? cost.withInputBytes(Math.max(0, located.bytes()))
        : cost;
  }

  private static @Nullable Object unwrap(@Nullable Object input) {
    return input instanceof KeyedInput<?> keyed ? keyed.input() : input;
  }
}

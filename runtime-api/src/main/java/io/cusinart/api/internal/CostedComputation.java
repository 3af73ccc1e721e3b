package io.cusinart.api.internal;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import org.jspecify.annotations.Nullable;

/**
 * A computation with a declared cost. The engine reads the cost and sends only the body. Immutable.
 *
 * @param cost the cost of every input; null for the cost that the body estimates, as blocking
 * @param <I> type of the input
 * @param <O> type of the result
 */
public record CostedComputation<I, O>(
    @Nullable ComputationCost cost, DistributedComputation<I, O> body)
    implements DistributedComputation<I, O> {

  /** Checks that there is a body. */
  public CostedComputation {
    requireNonNull(body, "computation");
  }

  /** Returns a computation without the wrappers of this class and {@link IsolatedComputation}. */
  public static <I, O> DistributedComputation<I, O> unwrap(
      DistributedComputation<I, O> computation) {
    return switch (computation) {
      case CostedComputation<I, O> costed -> unwrap(costed.body());
      case IsolatedComputation<I, O> isolated -> unwrap(isolated.body());
      case null, default -> computation;
    };
  }

  @Override
  public O execute(I input, TaskContext context) throws Exception {
    return body.execute(input, context);
  }

  @Override
  public ComputationCost estimateCost(I input) {
    return cost == null ? body.estimateCost(input).asBlocking() : cost;
  }
}

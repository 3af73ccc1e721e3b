package io.cusinart.api.internal;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;

/**
 * A computation whose tasks run in child JVMs. The engine sends only the body. Immutable.
 *
 * @param <I> type of the input
 * @param <O> type of the result
 */
public record IsolatedComputation<I, O>(DistributedComputation<I, O> body)
    implements DistributedComputation<I, O> {

  /** The end of each message about a task that has harmed a worker. */
  public static final String ADVICE =
      "`submit --isolate` or DistributedComputation.isolated runs such tasks in child JVMs";

  /** Tests if a computation is of this class, also inside a {@link CostedComputation}. */
  public static boolean isIsolated(DistributedComputation<?, ?> computation) {
    return computation instanceof CostedComputation<?, ?> costed
        ? isIsolated(costed.body())
        : computation instanceof IsolatedComputation;
  }

  @Override
  public O execute(I input, TaskContext context) throws Exception {
    return body.execute(input, context);
  }

  @Override
  public ComputationCost estimateCost(I input) {
    return body.estimateCost(input);
  }
}

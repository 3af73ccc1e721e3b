package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.handles.ResultFormat;
import io.cusinart.core.serialization.DelegatingComputation;
import io.cusinart.core.support.exit.ExitTrap;

/**
 * Runs a computation and leaves its result on the worker. Returns a {@link ResultSummary} instead.
 *
 * @param <I> the input of the user's computation
 */
public record SharingComputation<I>(ResultFormat format, DistributedComputation<I, ?> body)
    implements DistributedComputation<I, Object>, DelegatingComputation {

  /** Wraps a computation. */
  public static <I> SharingComputation<I> of(DistributedComputation<I, ?> body) {
    return new SharingComputation<>(ResultFormat.BLOCKS, requireNonNull(body, "computation"));
  }

  @Override
  public ComputationCost estimateCost(I input) {
    return body.estimateCost(input);
  }

  @Override
  public Object execute(I input, TaskContext task) throws Exception {
    BlockService blocks = task.service(BlockService.class);
    var result = body.execute(input, task);
    ExitTrap.requireNoCall();
    return blocks.store(result, task);
  }
}

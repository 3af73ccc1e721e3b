package io.cusinart.samples.counter;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;

// tag::count
/** Counts a visit of a page, and returns the count that this node knows. */
public record CountVisit() implements DistributedComputation<String, Long> {

  @Override
  public Long execute(String page, TaskContext task) {
    return task.state().pnCounter("visits/" + page).blocking().increment(1);
  }
}
// end::count

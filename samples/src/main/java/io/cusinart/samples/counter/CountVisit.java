package io.cusinart.samples.counter;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.state.Consistency;
import java.time.Duration;

// tag::count
/** Counts a visit of a page, and returns the count that this node knows. */
public record CountVisit() implements DistributedComputation<String, Long> {

  static final Consistency MAJORITY = Consistency.majority(Duration.ofSeconds(20));

  @Override
  public Long execute(String page, TaskContext task) {
    return Stages.join(task.state().pnCounter("visits/" + page).at(MAJORITY).increment(1));
  }
}
// end::count

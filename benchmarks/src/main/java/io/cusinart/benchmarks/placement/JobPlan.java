package io.cusinart.benchmarks.placement;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.TaskGroup;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated job. Only a {@code mapAll} ends at its first failure. Immutable.
 *
 * @param kind null if each input is a call of {@code submit}
 */
record JobPlan(
    String computation, TaskGroup.@Nullable Kind kind, Options options, List<Input> inputs) {

  /** The way in which the body ends on a sound worker. */
  enum End {
    RETURNS,
    THROWS,
    /** The first run throws a transient failure, and later ones return. */
    UNAVAILABLE_ONCE,
    /** The body ends its worker's process, which a supervisor starts again. */
    CRASHES
  }

  /**
   * An input. Only those of one byte are batched.
   *
   * @param nanos its run time on a worker of normal speed
   * @param nested a job that the body submits and awaits first
   */
  record Input(
      long nanos, ComputationCost cost, Payload payload, End end, @Nullable JobPlan nested) {

    static final Payload SMALL = new Payload(new byte[1]);

    static Input of(long nanos, End end) {
      return new Input(nanos, ComputationCost.UNKNOWN, SMALL, end, null);
    }
  }
}

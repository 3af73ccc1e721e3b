package io.cusinart.core.operator.history;

import java.util.List;

/**
 * The times of the inputs that one worker has run for one run of a program. Immutable. A task that
 * belongs to no job is listed under the name of its computation.
 *
 * @param slowest the slowest inputs, in descending order; at most one of each batch
 */
public record RunTimes(List<InputTime> slowest, List<Total> totals) {

  /** The number of inputs that a worker keeps for each run. */
  public static final int MAX_INPUTS = 10;

  /** The inputs of all jobs with one name, and their time together. */
  public record Total(String job, long inputs, long micros) {}

  /** Copies the lists. */
  public RunTimes {
    slowest = List.copyOf(slowest);
    totals = List.copyOf(totals);
  }
}

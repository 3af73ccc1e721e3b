package io.cusinart.core.operator.history;

/**
 * One input of an attempt, and how long it has run. Immutable.
 *
 * @param task the id of the input's own task, also if it has run in a batch
 * @param job the name of its job; empty if that is unknown, or there is none
 * @param input a name such as {@code input 7} or {@code partition 7}; empty without a job
 * @param micros its duration, which is that so far if it runs; 0 if it is unknown
 * @param jobId the id of its job; empty if that is unknown, or there is none
 */
public record InputTime(String task, String job, String input, long micros, String jobId) {

  /** Creates an input without the id of a job. */
  public InputTime(String task, String job, String input, long micros) {
    this(task, job, input, micros, "");
  }
}

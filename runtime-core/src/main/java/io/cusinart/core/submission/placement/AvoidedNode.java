package io.cusinart.core.submission.placement;

/**
 * A worker that a submitter avoids for one computation. Immutable.
 *
 * @param count the number of consecutive attempts that have failed or are overdue
 * @param exception the class name of the latest exception; empty if the worker hangs
 */
public record AvoidedNode(
    long incarnation, String computation, Kind kind, int count, String exception) {

  /** The symptom of the worker. */
  public enum Kind {
    /** Tasks throw exceptions. */
    FAILS,
    /** Tasks do not end in time. */
    HANGS
  }

  /** Returns the reason for operators. It contains no data of the user. */
  public String reason() {
    String tasks = count == 1 ? "the last task" : count + " tasks in a row";
    return tasks + (kind == Kind.FAILS ? " failed with " + exception : " did not end in time");
  }
}

package io.cusinart.process;

/**
 * Thrown when a process does not start, exit or print an expected line. The first line of the
 * message names the process, the time limit and the problem; the following lines are the last
 * output of the process.
 */
public final class ProcessFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates a failure without a cause. */
  public ProcessFailure(String message) {
    super(message);
  }

  /** Creates a failure with its cause. */
  public ProcessFailure(String message, Throwable cause) {
    super(message, cause);
  }
}

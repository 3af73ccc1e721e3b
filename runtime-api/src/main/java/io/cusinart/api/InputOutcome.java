package io.cusinart.api;

import java.util.concurrent.CancellationException;
import java.util.regex.Pattern;

/**
 * The outcome of one input of a job.
 *
 * @param index position of the input among all inputs, from 0
 * @param input the object that the caller has passed
 * @param outcome the outcome of its task
 * @param <I> type of the input
 * @param <O> type of the result
 */
public record InputOutcome<I, O>(long index, I input, Outcome<O> outcome) {

  /** The exceptions that often depend on a node's files, network or libraries. */
  private static final Pattern NODE_SPECIFIC =
      Pattern.compile(
          "java\\.((io|nio\\.file|net)\\..+|lang\\.(UnsatisfiedLink|NoClassDefFound|ExceptionInInitializer)Error)");

  /** The beginning of the stack trace of a task that has not found a file by a relative path. */
  private static final Pattern RELATIVE_PATH =
      Pattern.compile(
          "java\\.(nio\\.file\\.NoSuchFile|io\\.FileNotFound)Exception: (?![/\\\\]|\\w+:)");

  /** Returns whether the task has a result. */
  public boolean isCompleted() {
    return outcome instanceof Outcome.Completed;
  }

  /** Like {@link Outcome#orThrow()}, but the message of an exception also names the index. */
  public O orThrow() {
    try {
      return outcome.orThrow();
    } catch (RuntimeFailure failure) {
      throw failure.thrownHere(withIndex(failure));
    } catch (CancellationException cancelled) {
      throw CallerFrames.thrownHere(new CancellationException(withIndex(cancelled)));
    }
  }

  private String withIndex(RuntimeException failure) {
    return failure.getMessage()
        + pathAdvice(failure)
        + retryAdvice(failure)
        + " (input at index "
        + index
        + ")";
  }

  private static String pathAdvice(RuntimeException failure) {
    return failure instanceof RuntimeFailure.ComputationFailed failed
            && RELATIVE_PATH.matcher(failed.remoteStack()).lookingAt()
        ? "; a relative path refers to the worker's directory, so pass an absolute path or the content"
        : "";
  }

  private String retryAdvice(RuntimeException failure) {
    return failure instanceof RuntimeFailure.ComputationFailed failed
            && outcome.receipt().attempts().size() == 1
            && NODE_SPECIFIC.matcher(failed.remoteType()).matches()
        ? "; if only this node is at fault, use Options.withRetryOfFailures"
        : "";
  }
}

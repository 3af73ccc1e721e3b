package io.cusinart.core.operator.debug;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The failures on a worker that a {@link Query} selects. Immutable.
 *
 * @param history identifies the list of failures, which ends with the worker's process
 * @param last the number of the latest failure; the first one has the number 1
 * @param failures the latest ones first, with shortened stack traces
 */
public record FailurePage(String history, long last, List<FailedTask> failures) {

  /** The maximum number of failures in a page. */
  public static final int MAX_FAILURES = 300;

  /**
   * Selects failures.
   *
   * @param history that of the previous page; null if there is none
   * @param after the {@code last} of the previous page
   * @param job the id of a job; null for the failures of all tasks
   */
  public record Query(@Nullable String history, long after, @Nullable String job) {}

  /** Copies the list. */
  public FailurePage {
    failures = List.copyOf(failures);
  }
}

package io.cusinart.core.operator.debug;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The failures on a worker that a {@link Query} selects. Immutable.
 *
 * @param history identifies the list of failures, which ends with the worker's process
 * @param last the number of the latest failure; the first one has the number 1
 * @param failures the latest ones first, with shortened stack traces
 * @param oldest the number of the last of {@code failures}; 0 if there is none, or it is unknown
 */
public record FailurePage(String history, long last, List<FailedTask> failures, long oldest) {

  /** The maximum number of failures in a page. */
  public static final int MAX_FAILURES = 300;

  /**
   * Selects failures.
   *
   * @param history that of the previous page; null if there is none
   * @param after the {@code last} of the previous page
   * @param job the id of a job; null for the failures of all tasks
   * @param before the {@code oldest} of the previous page, to get earlier failures; otherwise 0
   */
  public record Query(@Nullable String history, long after, @Nullable String job, long before) {}

  /** Copies the list. */
  public FailurePage {
    failures = List.copyOf(failures);
  }

  /** Tests if the query may select more failures than fit into a page. */
  @JsonIgnore
  public boolean isFull() {
    return failures.size() >= MAX_FAILURES;
  }
}

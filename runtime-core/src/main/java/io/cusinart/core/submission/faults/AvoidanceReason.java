package io.cusinart.core.submission.faults;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.submission.placement.AvoidedNode;

/**
 * The reason why a submitter keeps one computation away from a worker. Immutable.
 *
 * @param submitter the name of the submitter's node
 * @param reason {@link #FAILS} or {@link #HANGS}
 * @param exception the class of the latest exception, or empty. Its message is left out, because it
 *     may contain users' data
 */
public record AvoidanceReason(
    String submitter, String computation, String reason, String exception) {

  /** The reason for tasks that fail on the worker, but not on others. */
  public static final String FAILS = "fails";

  /** The reason for tasks that do not end in time on the worker. */
  public static final String HANGS = "hangs";

  private static final int MAX_CHARS = 90;

  /** Shortens each text to a part of one line. */
  public AvoidanceReason {
    submitter = HealthIssue.oneLine(submitter, MAX_CHARS);
    computation = HealthIssue.oneLine(computation, MAX_CHARS);
    reason = HealthIssue.oneLine(reason, MAX_CHARS);
    exception = HealthIssue.oneLine(exception, MAX_CHARS);
  }

  static AvoidanceReason of(NodeId submitter, AvoidedNode entry) {
    String reason =
        switch (entry.kind()) {
          case FAILS -> FAILS;
          case HANGS -> HANGS;
        };
    String computation = entry.computation().replaceFirst("^(.*)\\$\\$Lambda.*", "lambda in $1");
    return new AvoidanceReason(submitter.value(), computation, reason, entry.exception());
  }
}

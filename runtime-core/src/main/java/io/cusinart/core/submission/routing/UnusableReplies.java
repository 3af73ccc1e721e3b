package io.cusinart.core.submission.routing;

import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.submission.faults.NodeFaults;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.submission.task.AttemptResult;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides the result of an attempt that a worker has reported as unusable.
 *
 * <p>A worker of the previous release cannot link a program's class whose methods mention a type
 * that was added to the API later. It has not started the task, and an upgraded worker can run it.
 * Workers report this case only as text, so the text is matched. Stateless.
 */
final class UnusableReplies {
  private static final Pattern MISSING_RUNTIME_CLASS =
      Pattern.compile("cannot decode \\d+ bytes at .*NoClassDefFoundError: (io/cusinart/[\\w/$]+)");

  private UnusableReplies() {}

  /** Returns a refusal if the worker lacks a class of Cusinart, and a failure otherwise. */
  static AttemptResult toResult(NodeId worker, String message, Duration retryAfter) {
    Matcher missing = MISSING_RUNTIME_CLASS.matcher(message);
    if (!missing.lookingAt()) {
      return new AttemptResult.Failed(
          new RuntimeFailure.Invalid("on node " + worker + ": " + message),
          NodeFaults.isNamedBy(message) ? FailureKind.encodeNodeFault() : 0);
    }
    String detail =
        "node %s: its version of Cusinart lacks the class %s; upgrade the node"
            .formatted(worker, missing.group(1).replace('/', '.'));
    return new AttemptResult.Refused(Outcome.Reason.NO_ELIGIBLE_NODE, detail, retryAfter);
  }
}

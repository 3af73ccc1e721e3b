package io.cusinart.benchmarks.placement;

import io.cusinart.api.Delivery;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.submission.scheduling.NodeView;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the outcomes that callers got with what the workers did. These checks hold under any
 * fault.
 */
final class OutcomeChecks {

  private OutcomeChecks() {}

  /** Returns the violations in a finished run. */
  static List<String> check(ClusterModel cluster) {
    var found = new ArrayList<String>();
    cluster
        .allInputs()
        .forEach(input -> {
          if (!isTrue(input)) {
            found.add("missing or untrue outcome: " + input);
          }
          if (countStarts(input) > attemptsOf(input.job.plan.options())) {
            found.add("too many starts: " + input);
          }
        });
    for (SubmitterNode submitter : cluster.submitters) {
      submitter.inputsOfOpenAttempts().forEach(input -> found.add("uncancelled attempt: " + input));
      for (NodeView worker : submitter.dependencies.views().view().nodes()) {
        if (submitter.dependencies.outstanding().tasksOn(worker.info().incarnation()) != 0) {
          found.add("work is still charged: " + worker.info().id());
        }
      }
    }
    return found;
  }

  /**
   * Returns the starts that count, which for a repeatable task are those that no drain has ended.
   */
  private static int countStarts(InputRun input) {
    boolean repeatable = attemptsOf(input.job.plan.options()) > 1;
    return input.starts.size() - (repeatable ? input.drainedAttempts : 0);
  }

  static int attemptsOf(Options options) {
    return options.delivery() instanceof Delivery.AtLeastOnce(int most) ? most : 1;
  }

  private static boolean isTrue(InputRun input) {
    TaskOutcome outcome = input.outcome;
    if (outcome == null) {
      return input.job.isCancelled() && input.sent.isEmpty();
    }
    return switch (outcome) {
      case TaskOutcome.Completed _ -> input.returned;
      case TaskOutcome.Failed(RuntimeFailure.NodesDied _) -> input.sent.size() > 1;
      case TaskOutcome.Failed _ -> input.threw;
      case TaskOutcome.Rejected(Outcome.Reason reason, _, _) ->
          input.starts.isEmpty()
              && (reason != Outcome.Reason.QUEUE_FULL || input.job.plan.kind() == null);
      case TaskOutcome.Cancelled(boolean started, Outcome.Cause by) ->
          (started || input.starts.isEmpty())
              && (by == Outcome.Cause.DEADLINE
                  ? input.endedNanos - input.job.startedNanos
                      >= input.job.plan.options().timeout().toNanos()
                  : input.job.isCancelled());
      case TaskOutcome.Unknown _ -> !input.sent.isEmpty();
    };
  }
}

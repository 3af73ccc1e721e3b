package io.cusinart.core.submission;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Explanation;
import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import io.cusinart.core.scheduling.Decision;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The placements and attempts of a task, pending or completed. Immutable. {@link #toString()} is
 * text for operators.
 *
 * @param explanation explains the placements
 * @param attempts attempts so far, in order
 * @param age time from submission until now, or until the end of the task
 */
public record TaskTrace(Explanation explanation, List<Receipt.Attempt> attempts, Duration age) {

  /** Copies the attempts. */
  public TaskTrace {
    attempts = List.copyOf(attempts);
  }

  @Override
  public String toString() {
    var text = new StringBuilder(explanation.toString());
    for (Receipt.Attempt attempt : attempts) {
      text.append("attempt ").append(attempt.number());
      text.append(" on ").append(attempt.node()).append(": ");
      text.append(attempt.end().toString().toLowerCase(Locale.ROOT));
      text.append(", queued ").append(attempt.queued().toMillis());
      text.append(" ms, ran ").append(attempt.ran().toMillis()).append(" ms\n");
    }
    return text.append("age ").append(age.toMillis()).append(" ms\n").toString();
  }

  static Explanation explain(
      TaskId id,
      String state,
      ComputationCost cost,
      List<Decision.Chosen> decisions,
      @Nullable String waitingFor) {
    long base = decisions.isEmpty() ? 0 : decisions.getLast().predictedBaseNanos();
    return new Explanation(
        id,
        state,
        cost.cpuTime(),
        Duration.ofNanos(base),
        decisions.stream().map(d -> d.evidence().explain(d.node().id())).toList(),
        Optional.ofNullable(waitingFor));
  }
}

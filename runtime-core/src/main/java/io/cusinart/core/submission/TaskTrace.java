package io.cusinart.core.submission;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Explanation;
import io.cusinart.api.Placement;
import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.submission.scheduling.Decision;
import java.time.Duration;
import java.util.ArrayList;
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
 * @param firstInput the place of the task, or of the first element of its batch, in its job
 */
public record TaskTrace(
    Explanation explanation,
    List<Receipt.Attempt> attempts,
    Duration age,
    Optional<JobInput> firstInput) {

  /** The fetched bytes of a task that depends on no shared result. */
  static final long NO_INPUTS = -1;

  /** Copies the attempts. */
  public TaskTrace {
    attempts = List.copyOf(attempts);
  }

  /** Creates the trace of a task that names no job. */
  public TaskTrace(Explanation explanation, List<Receipt.Attempt> attempts, Duration age) {
    this(explanation, attempts, age, Optional.empty());
  }

  /** Returns the place of this task, or of an element of this batch, in its job. */
  public Optional<JobInput> inputOf(TaskId task) {
    return firstInput.map(first -> first.plus(task.sequence() - explanation.task().sequence()));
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
      @Nullable String waitingFor,
      long fetchedBytes) {
    var placements = new ArrayList<Placement>();
    decisions.forEach(each -> placements.add(each.evidence().explain(each.node().id())));
    if (fetchedBytes != NO_INPUTS && !placements.isEmpty()) {
      Placement last = placements.removeLast();
      String strategy = last.strategy() + "; " + fetchedBytes + " bytes of shared results fetched";
      placements.add(new Placement(last.chosen(), strategy, last.candidates()));
    }
    long base = decisions.isEmpty() ? 0 : decisions.getLast().predictedBaseNanos();
    return new Explanation(
        id,
        state,
        cost.cpuTime(),
        Duration.ofNanos(base),
        placements,
        Optional.ofNullable(waitingFor));
  }
}

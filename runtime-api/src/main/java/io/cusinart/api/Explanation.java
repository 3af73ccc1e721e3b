package io.cusinart.api;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A report on the placement of a task: its state, its estimated cost and the node chosen for each
 * attempt. Immutable. {@link #toString()} returns it as readable text.
 *
 * @param task the task
 * @param state one word: placing, running, waiting, or the name of the outcome
 * @param declaredCpu processor time estimated by {@code estimateCost}; zero if it gave none
 * @param predictedRun run time on an average node, predicted by the cost model; zero until the task
 *     has been placed
 * @param placements the placement of each attempt, in order; if there are many, the first and the
 *     latest ones
 * @param waitingFor the reason why the task has no node yet
 */
public record Explanation(
    TaskId task,
    String state,
    Duration declaredCpu,
    Duration predictedRun,
    List<Placement> placements,
    Optional<String> waitingFor) {

  /** Copies the placements. */
  public Explanation {
    placements = List.copyOf(placements);
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    text.append("task ").append(task).append(" is ").append(state);
    text.append("; declared ").append(millis(declaredCpu));
    if (!placements.isEmpty() || !predictedRun.isZero()) {
      text.append(", predicted ").append(millis(predictedRun));
    }
    text.append('\n');
    for (int i = 0; i < placements.size(); i++) {
      append(text, i + 1, placements.get(i));
    }
    waitingFor.ifPresent(what -> text.append("waiting for ").append(what).append('\n'));
    return text.toString();
  }

  private static void append(StringBuilder text, int attempt, Placement placement) {
    text.append("attempt ").append(attempt).append(" -> ").append(placement.chosen());
    text.append(" (").append(placement.strategy()).append(")\n");
    for (Placement.Candidate candidate : placement.candidates()) {
      text.append("  ").append(candidate.node()).append(": ");
      text.append(describe(candidate)).append('\n');
    }
  }

  private static String describe(Placement.Candidate candidate) {
    if (candidate.veto().isPresent()) {
      return "vetoed: " + candidate.veto().get();
    }
    return candidate.score().map(Explanation::describe).orElse("not drawn into the sample");
  }

  private static String describe(Placement.Score score) {
    return "queue %s + transfer %s + run %s = %s"
        .formatted(
            millis(score.queueWait()),
            millis(score.transfer()),
            millis(score.run()),
            millis(score.total()));
  }

  private static String millis(Duration duration) {
    return String.format(Locale.ROOT, "%.2f ms", duration.toNanos() / 1e6);
  }
}

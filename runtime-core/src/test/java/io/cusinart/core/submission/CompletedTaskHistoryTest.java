package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Explanation;
import io.cusinart.api.TaskId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CompletedTaskHistoryTest {

  private final CompletedTaskHistory history = new CompletedTaskHistory();

  private static CompletedTaskHistory.CompletedTask task(long sequence, int outcomes) {
    var id = new TaskId(7, sequence);
    return new CompletedTaskHistory.CompletedTask(
        id,
        outcomes,
        () ->
            new TaskTrace(
                new Explanation(
                    id, "completed", Duration.ZERO, Duration.ZERO, List.of(), Optional.empty()),
                List.of(),
                Duration.ofMillis(5)));
  }

  private Optional<TaskId> found(long sequence) {
    return history.find(new TaskId(7, sequence)).map(trace -> trace.explanation().task());
  }

  @Test
  void elementOfABatchIsFoundByItsOwnId() {
    history.add(task(10, 4));

    assertThat(found(9)).isEmpty();
    assertThat(found(10)).contains(new TaskId(7, 10));
    assertThat(found(13)).contains(new TaskId(7, 10));
    assertThat(found(14)).isEmpty();
    assertThat(history.find(new TaskId(8, 10))).isEmpty();
  }

  /** Fails if the history is unbounded. */
  @Test
  void historyKeepsOnlyTheLastThousandTasks() {
    for (long i = 0; i <= CompletedTaskHistory.CAPACITY; i++) {
      history.add(task(i, 1));
    }

    assertThat(found(0)).isEmpty();
    assertThat(found(1)).isPresent();
    assertThat(found(CompletedTaskHistory.CAPACITY)).isPresent();
  }

  @Test
  void traceOfACompletedTaskIsReadableText() {
    assertThat(task(1, 1).trace().get().toString())
        .isEqualTo("task t-7-1 is completed; declared 0.00 ms\nage 5 ms\n");
  }
}

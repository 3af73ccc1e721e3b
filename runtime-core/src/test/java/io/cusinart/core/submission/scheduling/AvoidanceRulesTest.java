package io.cusinart.core.submission.scheduling;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Target;
import io.cusinart.core.submission.placement.AvoidedNode;
import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.placement.Standing;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests each rule by which failing workers are left out, while no worker has a free thread. */
final class AvoidanceRulesTest {
  private static final TaskRequest TASK = Views.task(10);
  private static final TaskRequest RETRY = Views.request(TASK.cost(), Target.anywhere(), 9L);
  private static final String NAME = TASK.computation();

  private long now;
  private final FailureStreaks failures = new FailureStreaks(() -> now);

  private ComputationHealth health() {
    return requireNonNull(failures.of(NAME));
  }

  private void failOn(long worker, int times) {
    IntStream.range(0, times).forEach(_ -> failures.failed(NAME, worker, ++now, "IOException"));
  }

  /** Selects among workers 1 and 2, which are either all eligible workers or a sample of them. */
  private Candidates select(TaskRequest request, boolean sample) {
    var drawn =
        new Candidates(
            List.of(Views.loaded("w1", 1, 1, 0, 0), Views.loaded("w2", 2, 1, 0, 0)), false);
    return new Avoidance(health(), request, drawn, sample, now)
        .select(_ -> false, Set.of())
        .allowed();
  }

  private List<Long> allowed(TaskRequest request, boolean sample) {
    return select(request, sample).nodes().stream().map(each -> each.info().incarnation()).toList();
  }

  private List<Long> named(TaskRequest request, boolean sample) {
    return select(request, sample).avoided().stream().map(AvoidedNode::incarnation).toList();
  }

  @Test
  void oneFailureKeepsOnlyRetriesAway() {
    failOn(1, 1);

    assertThat(allowed(TASK, false)).containsExactly(1L, 2L);
    assertThat(allowed(RETRY, false)).containsExactly(2L);
  }

  @Test
  void waitForAHealthyWorkerEndsOnlyWhenAllWorkersWereConsidered() {
    failOn(1, 3);
    assertThat(allowed(TASK, false)).containsExactly(2L);
    now += 3_000 * Views.MILLI;

    assertThat(allowed(TASK, true)).containsExactly(2L);
    assertThat(allowed(TASK, false)).containsExactly(1L, 2L);
  }

  @Test
  void taskThatAvoidsNoWorkerDoesNotProlongTheWaitOfARetry() {
    failOn(1, 1);
    assertThat(allowed(RETRY, false)).containsExactly(2L);
    now += 3_000 * Views.MILLI;

    assertThat(allowed(TASK, false)).hasSize(2);
    assertThat(allowed(RETRY, false)).hasSize(2);
  }

  @Test
  void timeSpentAvoidingABrokenWorkerDoesNotCountAsAWait() {
    failOn(1, 3);
    for (int probe = 0; probe < 10; probe++) {
      now += 10_000 * Views.MILLI;
      failures.succeeded(NAME, 2, ++now);
      health().probeSent(1, ++now);
      failOn(1, 1);
    }
    assertThat(health().standing(1)).isEqualTo(Standing.BROKEN);
    assertThat(allowed(TASK, false)).containsExactly(2L);
    now += 3_000 * Views.MILLI;

    assertThat(allowed(TASK, false)).containsExactly(2L);
    assertThat(health().keepWaiting(List.of(2L), 1, now)).isTrue();
  }

  @Test
  void explanationNamesAWorkerThatWasNotDrawnOnlyForTheSampleOfAFirstAttempt() {
    failOn(1, 1);
    failOn(3, 3);

    assertThat(named(TASK, true)).containsExactly(3L);
    assertThat(named(TASK, false)).isEmpty();
    assertThat(named(RETRY, true)).containsExactly(1L);
  }
}

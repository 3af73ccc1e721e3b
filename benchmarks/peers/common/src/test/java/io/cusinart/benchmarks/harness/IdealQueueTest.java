package io.cusinart.benchmarks.harness;

import static io.cusinart.benchmarks.harness.Job.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.benchmarks.harness.IdealQueue.Worker;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Schedules that are small enough to verify on paper, and Graham's bound for large ones. */
final class IdealQueueTest {

  private static final Worker STEADY = new Worker(0, NEVER, NEVER);

  private static long withSecond(Worker second, Integer... tasks) {
    return IdealQueue.makespan(List.of(tasks), List.of(STEADY, second), 1);
  }

  @Test
  void tasksStartInInputOrder() {
    assertThat(withSecond(STEADY, 10, 10, 20)).isEqualTo(30);
    assertThat(withSecond(STEADY, 20, 10, 10)).isEqualTo(20);
  }

  @Test
  void aWorkerTakesTasksOnceItHasJoined() {
    assertThat(withSecond(new Worker(15, NEVER, NEVER), 10, 10, 10)).isEqualTo(25);
    assertThat(withSecond(new Worker(NEVER, NEVER, NEVER), 10, 10, 10)).isEqualTo(30);
  }

  @Test
  void onlyTasksThatStartAfterASlowdownTakeLonger() {
    assertThat(withSecond(new Worker(1, 5, NEVER), 20, 10, 10)).isEqualTo(1 + 10 + 40);
  }

  @Test
  void theTaskOfAKilledWorkerStartsAgainButNotBeforeTheKill() {
    assertThat(withSecond(new Worker(1, NEVER, 5), 10, 20, 10)).isEqualTo(10 + 20 + 10);
    assertThat(withSecond(new Worker(1, NEVER, 15), 10, 20)).isEqualTo(15 + 20);
  }

  @Test
  void everyWorkloadEndsWithinOneTaskOfPerfectBalance() {
    for (JobScenario scenario : JobScenario.values()) {
      List<Integer> tasks = scenario.taskMillis(Duration.ofSeconds(10));
      long balanced = tasks.stream().mapToLong(Integer::longValue).sum() / 8;
      assertThat(IdealQueue.makespan(tasks, Collections.nCopies(4, STEADY), 2))
          .as(scenario.word())
          .isBetween(balanced, balanced + Collections.max(tasks));
    }
  }
}

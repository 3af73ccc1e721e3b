package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.node.restarts.RestartService;
import io.cusinart.core.node.restarts.SupervisedProcess.Automation;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.healing.RestartingCluster.Worker;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The restarts that free native libraries, in simulated time. */
final class LibraryRestartsTest {
  private static final List<HealthIssue> LIBRARIES =
      List.of(HealthIssue.warns(RestartService.LIBRARIES_CHECK, "290 MiB"));

  private final RestartingCluster three = new RestartingCluster(3, true, TestSeed.get());
  private final Worker second = three.worker(2);

  @Test
  void frequentRestartsAreNotDelayed() {
    three.advance(10);
    for (int round = 1; round <= 8; round++) {
      second.issues = LIBRARIES;
      three.advance(20);
      assertThat(second.restarts).isEqualTo(round);
      three.advance(100);
    }
  }

  @Test
  void workersWaitForTasksLossesAndRunningPrograms() {
    three.workers.forEach(each -> each.issues = LIBRARIES);
    three.worker(1).tasks = 1;
    second.buildInUse = true;
    three.worker(3).loss = Optional.of("entities would be lost");
    three.advance(300);
    assertThat(three.restarts()).containsOnly(0);
    assertThat(three.workers).noneMatch(each -> each.refusing);
    assertThat(second.warning()).contains("static fields");

    three.worker(1).tasks = 0;
    second.buildInUse = false;
    three.advance(300);
    assertThat(three.restarts()).containsExactly(1, 1, 0);
    assertThat(three.overlaps).isEmpty();
  }

  @Test
  void aTaskThatArrivesDuringTheTurnIsTakenAndPostponesTheRestart() {
    second.issues = LIBRARIES;
    for (int i = 0; i < 60 && !second.warning().contains("unless a task"); i++) {
      three.advance(1);
    }
    assertThat(second.refusing).isFalse();

    second.tasks = 1;
    three.advance(60);
    assertThat(second.restarts).isZero();
    assertThat(second.warning()).contains("not idle");
  }

  @Test
  void theOnlyWorkerAndOneWithAnExplicitModeStay() {
    var one = new RestartingCluster(1, true, TestSeed.get());
    one.worker(1).issues = LIBRARIES;
    one.advance(120);
    assertThat(one.worker(1).warning()).contains("only worker");

    second.issues = LIBRARIES;
    second.automation = Automation.NEVER;
    three.advance(120);
    assertThat(second.restarts).isZero();
  }
}

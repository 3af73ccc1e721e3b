package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.HealthIssue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The effect of the workers' health and data on the reconcilers of a simulated cluster. */
final class ReconcilerHealthTest {

  static final HealthIssue NOT_READY = HealthIssue.blocks("feed", "its reader has died");
  static final HealthIssue AVOIDED = HealthIssue.warns("avoided", "[Sum] fails here");
  static final HealthIssue USED_UP = HealthIssue.needsRestart("feed", "its pool is exhausted");
  static final HealthIssue RESTART = HealthIssue.warns("restart", "it waits for its turn");

  private static final String ACT = "healing.mode = 'act'\nscaling.stabilization = '1 m'";

  private static String reasonOf(SimulatedPlatform platform) {
    return platform.worker(1).healing.status().reason();
  }

  @Test
  void brokenNodesAreNamedAndPreventShrinkingButAreNotRestarted() {
    for (HealthIssue issue : List.of(NOT_READY, AVOIDED)) {
      var platform = new SimulatedPlatform(4, ACT);
      platform.busyProcessors = 2.5;
      platform.worker(2).issues.add(issue);
      platform.worker(3).issues.add(issue);
      platform.advance(200);
      assertThat(platform.applied).isEmpty();
      assertThat(reasonOf(platform))
          .contains("2.5 of 4 processors", "node-2 is", "node-3 is", issue.text());

      platform.workers.forEach(each -> each.issues.clear());
      platform.advance(100);
      assertThat(platform.applied).containsExactly("RemoveNode node-4");
    }
  }

  @Test
  void aBrokenNodePreventsShrinkingToTheMaximumButNotAnOperatorsRequest() {
    var platform = new SimulatedPlatform(4, "scaling.max = 3");
    platform.worker(2).issues.add(NOT_READY);
    platform.worker(4).losses = List.of("it has files");
    platform.advance(30);
    assertThat(platform.worker(1).healing.status().step()).isEmpty();

    platform.requested = 3;
    platform.advance(30);
    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  @Test
  void otherWarningsDoNotPreventShrinking() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.worker(2).issues.add(HealthIssue.warns("disk", "it is 71 % full"));
    platform.advance(100);

    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  @Test
  void aNodeIsAddedWhenThoseThatWorkAreOverloaded() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.busyProcessors = 3.8;
    platform.worker(2).issues.add(NOT_READY);
    platform.advance(300);

    assertThat(platform.applied).containsExactly("AddNode");
  }

  @Test
  void noNodeIsAddedForWorkThatIdleNodesDoNotTake() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.backlogNanos = Duration.ofHours(1).toNanos();
    platform.advance(100);

    assertThat(platform.applied).isEmpty();
    assertThat(reasonOf(platform)).contains("the nodes are idle");
  }

  @Test
  void aNodeWithTheOnlyCopyOfDataIsKept() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.worker(3).losses = List.of("it has other files");
    platform.worker(4).losses = List.of("it has files");
    platform.advance(200);
    assertThat(platform.applied).isEmpty();
    assertThat(reasonOf(platform)).endsWith("node-4 is kept because it has files");

    platform.worker(4).losses = List.of();
    platform.advance(30);
    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  @Test
  void aNodeWithYoungTasksRetiresBeforeItIsRemoved() {
    var platform = new SimulatedPlatform(4, ACT);
    SimulatedPlatform.Worker last = platform.worker(4);
    last.shortTasks = 1;
    for (int second = 0; second < 100 && !last.isRetiring(); second++) {
      platform.advance(1);
      assertThat(platform.applied).isEmpty();
    }
    platform.advance(10);
    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  @Test
  void aNodeIsRetiringOnlyWhileItsLongTasksAloneKeepIt() {
    var platform = new SimulatedPlatform(4, ACT + "\nscaling.max = 4");
    platform.worker(4).longTasks = 1;
    platform.worker(4).losses = List.of("it holds a cached dataset");
    platform.advance(100);
    assertThat(platform.worker(4).isRetiring()).isFalse();

    platform.worker(4).losses = List.of();
    platform.advance(10);
    assertThat(platform.worker(4).isRetiring()).isTrue();

    platform.busyProcessors = 6;
    platform.advance(40);
    assertThat(platform.worker(4).isRetiring()).isFalse();
  }

  @Test
  void aNodeThatStaysDoesNotRetireByThePlanThatRemovedAnother() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.worker(3).longTasks = 1;
    for (int second = 0; second < 100; second++) {
      platform.advance(1);
      assertThat(platform.worker(3).node.healthIssues()).isEmpty();
    }
    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  @Test
  void longBlockingTasksMakeANodeRetireButNotInModeAdvise() {
    for (String mode : List.of("act", "advise")) {
      var platform = new SimulatedPlatform(4, ACT.replace("act", mode));
      platform.worker(4).blockingTasks = 1;
      platform.worker(4).longBlockingTasks = 1;
      platform.advance(100);

      assertThat(platform.worker(4).isRetiring()).isEqualTo(mode.equals("act"));
    }
  }

  @Test
  void anOperatorsRequestWaitsOnlyForLongBlockingTasks() {
    var platform = new SimulatedPlatform(3, "");
    platform.worker(3).blockingTasks = 15;
    platform.worker(3).longBlockingTasks = 2;
    platform.requested = 2;
    platform.advance(30);
    assertThat(reasonOf(platform)).endsWith("waiting for 2 blocking tasks on node-3");

    platform.worker(3).longBlockingTasks = 0;
    platform.advance(30);
    assertThat(platform.applied).containsExactly("RemoveNode node-3");
  }

  @Test
  void aSickNodeIsNotRestartedWhileItRunsAProgram() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.worker(2).stuck = true;
    platform.worker(2).objection = Optional.of("it runs a program");
    platform.advance(100);
    assertThat(platform.applied).isEmpty();
    assertThat(reasonOf(platform)).endsWith("it is not restarted because it runs a program");

    platform.worker(2).objection = Optional.empty();
    platform.advance(30);
    assertThat(platform.applied).containsExactly("rejects node-2", "RestartNode node-2");
  }

  @Test
  void aSickNodeIsRedirectedAtOnceAndRestartedAfterItsRunningTasks() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.worker(2).stuck = true;
    platform.worker(2).longTasks = 3;
    platform.advance(600);
    assertThat(platform.applied).containsExactly("rejects node-2");
    assertThat(reasonOf(platform)).endsWith("it takes no new tasks, and waits for 3 to end");

    platform.worker(2).longTasks = 0;
    platform.advance(30);
    assertThat(platform.applied).containsExactly("rejects node-2", "RestartNode node-2");
  }

  @Test
  void anIssueThatAsksForARestartGetsOneAfterAMinuteAndTheNextAfterAnHour() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.advance(60);
    platform.worker(1).issues.add(USED_UP);
    platform.worker(1).incurable = true;
    platform.advance(50);
    assertThat(platform.applied).isEmpty();
    assertThat(platform.worker(2).events).contains("failure node-1 is sick: " + USED_UP.text());

    platform.advance(3_500);
    assertThat(platform.worker(1).restarts).isOne();
    platform.advance(200);
    assertThat(platform.worker(1).restarts).isEqualTo(2);
  }

  @Test
  void noWorkerIsStoppedWhileOneRestartsItself() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.worker(2).stuck = true;
    platform.worker(3).stuck = true;
    platform.advance(6);
    platform.worker(2).issues.addAll(List.of(USED_UP, RESTART));
    platform.requested = 3;
    platform.advance(100);
    platform.worker(1).issues.add(RESTART);
    platform.worker(2).kill();
    platform.advance(20);
    assertThat(platform.applied).isEmpty();
    assertThat(platform.worker(1).eventsOf("failure")).containsExactly("node-3 is sick");

    platform.worker(2).restart();
    platform.worker(1).issues.clear();
    platform.advance(60);
    assertThat(platform.applied)
        .containsExactly("rejects node-3", "RestartNode node-3", "RemoveNode node-4");
  }
}

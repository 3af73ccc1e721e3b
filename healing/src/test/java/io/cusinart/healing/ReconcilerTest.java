package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.healing.plan.ProvisionedNode.Phase;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Reconcilers on all nodes of a simulated cluster, with faults. */
final class ReconcilerTest {

  private static final String ACT =
      "healing.mode = 'act'\nscaling.stabilization = '1 m'\nscaling.max = 4";

  @Test
  void aNodeComesWithTheLoadAndGoesAfterItAndEveryStepEndsInAllLogs() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.busyProcessors = 8;
    platform.advance(100);
    assertThat(platform.worker(2).healing.status().reason()).contains("scaling.max is 4");
    platform.busyProcessors = 0;
    platform.advance(120);

    assertThat(platform.worker(3).eventsOf("step"))
        .containsExactly(
            "ReplicateState",
            "SetClusterSize 4",
            "AddNode",
            "ReplicateState",
            "RemoveNode node-4",
            "ReplicateState",
            "SetClusterSize 3")
        .isEqualTo(platform.worker(2).eventsOf("step-done"));
  }

  @Test
  void aNodeIsRemovedOnlyAfterItsHandover() {
    var platform = new SimulatedPlatform(3, "");
    platform.worker(3).handover = Optional.of("2 shards are left");
    platform.requested = 2;
    platform.advance(100);
    assertThat(platform.applied).isEmpty();
    assertThat(platform.worker(2).healing.status().reason()).endsWith("2 shards are left");

    platform.worker(3).handover = Optional.empty();
    platform.advance(5);
    assertThat(platform.applied).containsExactly("RemoveNode node-3");
  }

  @Test
  void byDefaultAStepIsAdvisedOnceAndNotCarriedOut() {
    var platform = new SimulatedPlatform(3, "");
    platform.busyProcessors = 6;
    platform.advance(100);

    assertThat(platform.worker(3).events)
        .containsExactly(
            "advice AddNode is advised: 6.0 of 6 processors are busy, 0.0 s of work wait");
    assertThat(platform.worker(3).healing.status())
        .extracting("leader", "step", "acts")
        .containsExactly("node-1", "AddNode", false);
  }

  @Test
  void inModeOffOnlyAnOperatorsNumberOfNodesIsCarriedOut() {
    var platform = new SimulatedPlatform(1, "healing.mode = 'off'");
    platform.worker(1).stuck = true;
    for (int nodes : List.of(6, 1)) {
      platform.requested = nodes;
      platform.advance(100);
      assertThat(platform.workers).hasSize(nodes).allMatch(each -> each.size == nodes);
    }
    assertThat(platform.applied).hasSize(10);
  }

  @Test
  void sickNodesAreRedirectedAndRestartedOneAtATimeTheLeaderToo() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.worker(1).stuck = true;
    platform.worker(3).stuck = true;
    platform.advance(60);

    assertThat(platform.applied)
        .containsExactly(
            "rejects node-1", "RestartNode node-1", "rejects node-3", "RestartNode node-3");
    assertThat(platform.worker(2).eventsOf("step-done"))
        .containsSubsequence("RestartNode node-1", "RestartNode node-3", "ReplicateState");
  }

  @Test
  void aSickNodeEndsItselfWhereThePlatformRestartsWhatEnds() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.restartsByExit = true;
    platform.worker(2).stuck = true;
    platform.advance(60);

    assertThat(platform.applied).containsExactly("rejects node-2", "exits node-2");
  }

  @Test
  void aNodeThatHangsOrIsGoneIsRestartedOnceAfterTheSilence() {
    Map.<String, Consumer<SimulatedNode>>of(
            "node-3 hangs", SimulatedNode::suspect, "node-3 is gone", SimulatedNode::kill)
        .forEach((symptom, fault) -> {
          var platform = new SimulatedPlatform(3, ACT);
          fault.accept(platform.worker(3).node);
          platform.advance(25);
          assertThat(platform.applied).isEmpty();
          assertThat(platform.worker(2).eventsOf("failure")).endsWith(symptom);
          platform.advance(100);
          assertThat(platform.applied).containsExactly("RestartNode node-3");
          assertThat(platform.worker(2).eventsOf("recovered"))
              .containsExactly("node-3 works again");
        });
  }

  @Test
  void aNodeThatWasGivenUpIsReportedOnceAndLeftToAnOperator() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.worker(2).kill();
    platform.worker(2).phase = Phase.FAILED;
    platform.advance(600);
    assertThat(platform.applied).isEmpty();
    assertThat(platform.worker(1).eventsOf("failure")).containsExactly("node-2 flaps");

    platform.requested = 3;
    platform.advance(30);
    assertThat(platform.applied).containsExactly("RemoveNode node-2");
  }

  @Test
  void aReconcilerThatWasPausedBeforeItsStepIsRefusedAfterAnotherHasActed() {
    for (String step : List.of("AddNode", "SetClusterSize 4")) {
      var platform = new SimulatedPlatform(3, "");
      platform.requested = 4;
      platform.onEvent =
          event -> {
            if (event.startsWith("step " + step)) {
              growAndShrinkWithoutLeader(platform);
            }
          };
      platform.advance(200);

      assertThat(platform.worker(1).events).anyMatch(each -> each.startsWith("step-stale " + step));
      assertThat(platform.applied).containsExactly("AddNode", "RemoveNode node-4");
    }
  }

  /**
   * Holds the cycle of node-1 while a second reconciler runs there, and restores the size that the
   * first has seen.
   */
  private static void growAndShrinkWithoutLeader(SimulatedPlatform platform) {
    platform.onEvent = _ -> {};
    try (var _ = platform.worker(1).startSecondReconciler()) {
      platform.advance(30);
      platform.requested = 3;
      platform.advance(30);
    }
  }

  @Test
  void aNewLeaderCompletesTheChangeAfterWhicheverStepTheOldOneIsKilled() {
    for (int steps = 1; steps <= 7; steps++) {
      var platform = new SimulatedPlatform(3, "");
      for (int nodes : List.of(4, 3)) {
        platform.requested = nodes;
        for (int tick = 0; tick < 1_200; tick++) {
          platform.cluster.advance(Duration.ofMillis(50));
          if (platform.worker(1).restarts == 0
              && platform.worker(1).eventsOf("step").size() >= steps) {
            platform.worker(1).restart();
          }
        }
        assertThat(platform.workers)
            .as("killed after step %d", steps)
            .hasSize(nodes)
            .allMatch(each -> each.size == nodes);
      }
      assertThat(platform.worker(1).restarts).isOne();
      assertThat(platform.applied).containsExactly("AddNode", "RemoveNode node-4");
    }
  }

  @Test
  void theSizeGoesBackIfTheLeaderDiesBeforeANodeThatIsNoLongerWantedStarts() {
    var platform = new SimulatedPlatform(3, "");
    platform.requested = 4;
    while (platform.worker(1).size == 3) {
      platform.cluster.advance(Duration.ofMillis(50));
    }
    platform.worker(1).restart();
    platform.requested = 0;
    platform.advance(60);

    assertThat(platform.workers).hasSize(3).allMatch(each -> each.size == 3);
  }

  @Test
  void nothingIsScaledWhileMetricsAreMissing() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.restartsByExit = true;
    platform.worker(2).healing.close();
    platform.advance(600);

    assertThat(platform.applied).isEmpty();
    assertThat(platform.worker(1).healing.status().reason()).contains("node-2 hangs");
  }

  @Test
  void theSmallerSideOfAPartitionRestartsNobody() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.cluster.isolate(platform.worker(1).node);
    platform.beforeApply = step -> assertThat(step.node()).isEqualTo("node-1");
    platform.advance(15);
    assertThat(platform.worker(1).healing.status().reason())
        .startsWith("half of the nodes or more do not reply");
    platform.advance(120);

    assertThat(platform.applied).containsOnly("RestartNode node-1");
  }

  @Test
  void noNodeIsRemovedUntilServicesHaveTheirCopies() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.missingCopies = "shard 7 has two replicas";
    platform.advance(200);
    assertThat(platform.applied).isEmpty();
    assertThat(platform.worker(2).healing.status().reason()).endsWith("shard 7 has two replicas");

    platform.missingCopies = "";
    platform.advance(30);
    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  @Test
  void theSizeGoesBackWhenThePlatformCannotAddANode() {
    var platform = new SimulatedPlatform(3, ACT);
    platform.beforeApply =
        _ -> {
          throw new IllegalStateException("no quota");
        };
    platform.busyProcessors = 6;
    platform.advance(60);

    assertThat(platform.worker(2).eventsOf("step-failed")).containsExactly("AddNode has failed");
    assertThat(platform.workers).allMatch(each -> each.size == 3);
    assertThat(platform.worker(2).healing.status().reason()).endsWith("no quota");
  }

  @Test
  void aNodeIsNotRemovedAutomaticallyWhileItRunsLongTasks() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.worker(3).longTasks = 1;
    platform.worker(4).longTasks = 2;
    platform.advance(200);
    assertThat(platform.applied).isEmpty();
    assertThat(platform.worker(2).healing.status().reason()).endsWith("2 long tasks on node-4");

    platform.worker(4).longTasks = 0;
    platform.advance(30);
    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  @Test
  void aTrickleOfBlockingTasksDoesNotKeepANode() {
    var platform = new SimulatedPlatform(4, ACT);
    runBlockingTasks(platform, 2, 2.0 / 256);
    platform.advance(100);

    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  @Test
  void aNodeIsKeptUntilTheBlockingTasksHaveFittedOnTheOthersForTheStabilization() {
    var platform = new SimulatedPlatform(4, ACT);
    runBlockingTasks(platform, 128, 0.5);
    platform.advance(200);
    runBlockingTasks(platform, 100, 0.4);
    platform.advance(50);
    assertThat(platform.applied).isEmpty();

    platform.advance(40);
    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }

  private static void runBlockingTasks(SimulatedPlatform platform, int tasks, double share) {
    platform.submittersSpareRetiring = true;
    for (SimulatedPlatform.Worker each : platform.workers) {
      each.blockingTasks = tasks;
      each.blockingShare = share;
    }
  }

  @Test
  void aNodeIsNotRemovedWhileItRunsBlockingTasks() {
    var platform = new SimulatedPlatform(4, ACT);
    platform.worker(4).blockingTasks = 200;
    platform.advance(200);
    assertThat(platform.applied).isEmpty();
    assertThat(platform.worker(2).healing.status().reason())
        .endsWith("200 blocking tasks on node-4");

    platform.worker(4).blockingTasks = 0;
    platform.advance(30);
    assertThat(platform.applied).containsExactly("RemoveNode node-4");
  }
}

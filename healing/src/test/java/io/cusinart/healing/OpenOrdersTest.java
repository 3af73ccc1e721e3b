package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.healing.plan.ProvisionedNode;
import io.cusinart.healing.plan.ProvisionedNode.Phase;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reconcilers of a simulated cluster whose platform accepts orders, but has no capacity. */
final class OpenOrdersTest {

  private static final String ACT = "healing.mode = 'act'\nscaling.stabilization = '2 m'\n";

  /** Returns a busy cluster that has ordered two more nodes. */
  private static SimulatedPlatform withTwoOrders(int nodes, Phase phase) {
    var platform =
        new SimulatedPlatform(
            nodes, ACT + "scaling.min = %d\nscaling.max = %d".formatted(nodes, nodes + 2));
    platform.withoutCapacity = Optional.of(phase);
    platform.busyProcessors = 2 * nodes;
    platform.advance(30);
    assertThat(platform.applied).containsExactly("AddNode", "AddNode");
    platform.applied.clear();
    return platform;
  }

  private static void assertSize(SimulatedPlatform platform, int size) {
    assertThat(platform.workers)
        .filteredOn(each -> each.node.isRunning())
        .extracting(each -> each.size)
        .containsOnly(size);
  }

  @Test
  void ordersAreCancelledWhenTheLoadHasNotNeededThemForTheStabilization() {
    for (Phase phase : List.of(Phase.STARTING, Phase.RUNNING, Phase.FAILED)) {
      var platform = withTwoOrders(3, phase);
      platform.restartsByExit = true;
      platform.busyProcessors = 0;
      platform.advance(100);
      assertThat(platform.applied).isEmpty();

      platform.advance(50);
      assertThat(platform.applied).containsExactly("RemoveNode node-5", "RemoveNode node-4");
      assertSize(platform, 3);
      assertThat(platform.worker(2).eventsOf("step-failed")).hasSize(2);
      assertThat(platform.worker(2).healing.status().underWay()).isEmpty();
    }
  }

  /** Returns an idle cluster of five that has removed a node, and has ordered it again at once. */
  private static SimulatedPlatform withReusedName(Phase phase) {
    var platform = new SimulatedPlatform(5, ACT + "scaling.min = 4\nscaling.max = 6");
    platform.withoutCapacity = Optional.of(phase);
    platform.beforeApply = _ -> platform.requested = 6;
    platform.requested = 4;
    platform.advance(20);
    assertThat(platform.applied).containsExactly("RemoveNode node-5", "AddNode", "AddNode");
    platform.beforeApply = _ -> {};
    platform.requested = 0;
    platform.applied.clear();
    return platform;
  }

  @Test
  void anOrderWithTheNameOfARemovedNodeIsCancelledLikeAnyOther() {
    for (Phase phase : List.of(Phase.STARTING, Phase.RUNNING)) {
      var platform = withReusedName(phase);
      platform.advance(200);

      assertThat(platform.applied).endsWith("RemoveNode node-6", "RemoveNode node-5");
      assertThat(platform.orders).isEmpty();
      assertSize(platform, 4);
    }
  }

  @Test
  void anOrderThatIsCalledRunningIsRestartedOnceForEachPeriodOfSilence() {
    var platform = withTwoOrders(3, Phase.RUNNING);
    platform.advance(100);

    assertThat(platform.applied)
        .filteredOn(step -> step.startsWith("RestartNode node-4"))
        .hasSizeBetween(2, 3);
  }

  @Test
  void aRestartedLeaderLearnsThatAReusedNameIsAnOrder() {
    var platform = withReusedName(Phase.STARTING);
    platform.worker(1).restart();
    platform.advance(300);

    assertThat(platform.applied).containsExactly("RemoveNode node-6", "RemoveNode node-5");
    assertSize(platform, 4);
  }

  @Test
  void aSlowNodeIsAwaitedForAsLongAsItIsNeeded() {
    var platform = withTwoOrders(3, Phase.STARTING);
    platform.advance(1_800);
    assertThat(platform.applied).isEmpty();

    platform.busyProcessors = 5;
    platform.advance(600);
    platform.startOrder();
    platform.advance(600);
    assertThat(platform.applied).containsExactly("RemoveNode node-5");
    assertSize(platform, 4);
  }

  @Test
  void aLaterNodeThatHasStartedIsRemovedFirstAndOnlyIfTheOthersThatRunSuffice() {
    var platform = withTwoOrders(3, Phase.STARTING);
    platform.workersBeforeOrders = 3;
    platform.startOrder();
    platform.busyProcessors = 4.5;
    platform.advance(600);
    assertThat(platform.applied).isEmpty();

    platform.busyProcessors = 0;
    platform.advance(200);
    assertThat(platform.applied).containsExactly("RemoveNode node-4", "RemoveNode node-5");
    assertSize(platform, 3);
  }

  @Test
  void aSlowSecondNodeIsAwaitedAlthoughTheFirstIsNoMajority() {
    var platform = new SimulatedPlatform(1, ACT + "scaling.min = 1");
    platform.withoutCapacity = Optional.of(Phase.STARTING);
    platform.busyProcessors = 2;
    platform.advance(900);

    assertThat(platform.applied).containsExactly("AddNode");
    assertThat(platform.orders).hasSize(1);
  }

  @Test
  void ordersAreCancelledAtOnceIfALossCostsTheMajorityAndTheLostNodeIsRestarted() {
    for (int lost : List.of(1, 3)) {
      var platform = withTwoOrders(3, Phase.STARTING);
      platform.worker(lost).kill();
      platform.advance(20);
      assertThat(platform.applied).containsExactly("RemoveNode node-5", "RemoveNode node-4");
      assertSize(platform, 3);

      platform.advance(30);
      assertThat(platform.applied).contains("RestartNode node-" + lost);
    }
  }

  @Test
  void ordersStayIfTheMajoritySurvivesALoss() {
    var platform = withTwoOrders(5, Phase.STARTING);
    platform.worker(3).kill();
    platform.advance(100);

    assertThat(platform.applied).containsExactly("RestartNode node-3");
  }

  @Test
  void aRestartedLeaderLearnsTheOrdersFromTheOthers() {
    var platform = withTwoOrders(5, Phase.STARTING);
    platform.worker(1).restart();
    platform.busyProcessors = 0;
    platform.advance(200);

    assertThat(platform.applied).containsExactly("RemoveNode node-7", "RemoveNode node-6");
    assertSize(platform, 5);
  }

  @Test
  void ordersThatKeepASickNodeFromItsRestartAreCancelledAndRepeatedLater() {
    var platform = withTwoOrders(3, Phase.STARTING);
    platform.worker(2).stuck = true;
    platform.advance(240);
    assertThat(platform.applied).isEmpty();

    platform.advance(240);
    assertThat(platform.applied)
        .containsExactly(
            "RemoveNode node-5",
            "RemoveNode node-4",
            "rejects node-2",
            "RestartNode node-2",
            "AddNode",
            "AddNode");
  }

  @Test
  void anOperatorCanWithdrawOrdersInEveryMode() {
    var platform = new SimulatedPlatform(3, "");
    platform.withoutCapacity = Optional.of(Phase.STARTING);
    for (int nodes : List.of(5, 3)) {
      platform.requested = nodes;
      platform.advance(30);
      assertSize(platform, nodes);
    }
  }

  @Test
  void twoOfFiveDoNothingIfTheOrderedNodesRunAndMayHaveJoinedTheOtherSide() {
    var platform = withTwoOrders(3, Phase.RUNNING);
    platform.busyProcessors = 0;
    platform.cluster.isolate(platform.worker(3).node);
    platform.advance(600);

    assertThat(platform.applied).isEmpty();
    assertSize(platform, 5);
  }

  @Test
  void anIsolatedLeaderTakesNoStepAndKeepsItsSize() {
    var platform = withTwoOrders(3, Phase.STARTING);
    platform.restartsByExit = true;
    platform.worker(1).events.clear();
    platform.cluster.isolate(platform.worker(1).node);
    platform.advance(600);

    assertThat(platform.worker(1).eventsOf("step")).isEmpty();
    assertThat(platform.worker(1).size).isEqualTo(5);
  }

  @Test
  void membersThatRestartSlowlyAreNoOrders() {
    var platform = new SimulatedPlatform(5, ACT);
    platform.startSeconds = 1_000;
    List.of(3, 4, 5).forEach(number -> platform.worker(number).restart());
    platform.advance(300);
    platform.startSeconds = 0;
    List.of(1, 2).forEach(number -> platform.worker(number).restart());
    platform.advance(300);

    assertThat(platform.applied).isEmpty();
    assertSize(platform, 5);
  }

  @Test
  void theSizeDoesNotFollowNodesThatWereAddedByHandWhileTheyWouldCostTheMajority() {
    var platform = new SimulatedPlatform(3, "");
    for (int number = 4; number <= 7; number++) {
      platform.orders.add(new ProvisionedNode("node-" + number, Phase.STARTING, 0, 0));
    }
    platform.advance(100);

    assertSize(platform, 3);
  }
}

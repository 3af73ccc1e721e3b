package io.cusinart.healing;

import static io.cusinart.healing.RestartingCluster.RUNAWAY;
import static io.cusinart.healing.RestartingCluster.USED_UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.TestSeed;
import io.cusinart.core.node.restarts.RestartStatus;
import io.cusinart.core.node.restarts.SupervisedProcess.Automation;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.healing.RestartingCluster.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Planned restarts with their real protocol, in simulated time. */
final class RestartSimulationTest {

  private final RestartingCluster three = new RestartingCluster(3, true, TestSeed.get());
  private final Worker second = three.worker(2);

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 12})
  void workersThatAreUsedUpTogetherTakeTurns(int count) {
    for (int run = 0; run < 24 / count; run++) {
      assertTurns(count, TestSeed.get() + run);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 7, 30, 100})
  @Tag("long")
  void clustersOfAllSizesTakeTurnsAndCauseNoStorm(int count) {
    for (int run = 0; run < 200 / count; run++) {
      assertTurns(count, TestSeed.get() + run);
    }
    assertNoStorm(count, Math.min(count, 7), 6, 10);
  }

  private static void assertTurns(int count, long seed) {
    var all = new RestartingCluster(count, seed % 2 == 0, seed);
    all.cluster.setLatency(
        Duration.ofMillis(1), Duration.ofMillis(2 + all.cluster.random().nextInt(400)));
    all.workers.forEach(each -> each.issues = List.of(USED_UP));
    for (int step = 0; step < 100 * count && all.restarts().contains(0); step++) {
      disturb(all);
    }
    all.advance(120);
    assertThat(all.overlaps).as("seed %s", seed).isEmpty();
    assertThat(all.restarts()).as("seed %s", seed).containsOnly(1);
  }

  /** Lets some seconds pass, in which connections may break, stall, or a process may pause. */
  private static void disturb(RestartingCluster all) {
    Random random = all.cluster.random();
    int count = all.workers.size();
    int index = random.nextInt(count);
    Worker one = all.workers.get(index);
    Worker other = all.workers.get((index + 1 + random.nextInt(count - 1)) % count);
    int fault = random.nextInt(12);
    if (fault == 0) {
      all.cluster.disconnect(one.node, other.node);
    } else if (fault == 1) {
      all.cluster.cutOneWay(one.node, other.node);
      all.advance(random.nextInt(45));
      all.cluster.join(one.node, other.node);
    } else if (fault == 2 && one.phase == RestartingCluster.Phase.RUNNING) {
      one.node.pause();
      all.advance(random.nextInt(45));
      one.node.resume();
    }
    all.advance(1 + random.nextInt(5));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void aFaultThatRestartsDoNotCureCausesNoStorm(int count) {
    assertNoStorm(count, count, 3, 9);
  }

  private static void assertNoStorm(int count, int broken, int hours, int maxRestarts) {
    var all = new RestartingCluster(count, true, TestSeed.get());
    for (Worker each : all.workers.subList(0, broken)) {
      each.issues = List.of(USED_UP);
      each.curable = false;
    }
    all.advance(hours * 3_600);
    assertThat(all.overlaps).isEmpty();
    assertThat(all.restarts().subList(0, broken))
        .allSatisfy(each -> assertThat(each).isBetween(4, maxRestarts));
  }

  @Test
  void faultsThatRestartsCureAreNeverDelayed() {
    for (int fault = 1; fault <= 6; fault++) {
      second.issues = List.of(USED_UP);
      three.advance(65);
      assertThat(second.restarts).isEqualTo(fault);
      three.advance(660);
    }
  }

  @Test
  void aFaultThatEndsWithinAMinuteRestartsNothing() {
    second.issues = List.of(USED_UP);
    three.advance(55);
    second.issues = List.of();
    three.advance(120);
    assertThat(second.restarts).isZero();
    assertThat(second.warning()).isEmpty();
  }

  @Test
  void otherBlockingIssuesAndExplicitModesRestartNothing() {
    three.worker(1).issues = List.of(HealthIssue.blocks("model", "restart the node"));
    second.issues = List.of(USED_UP);
    second.automation = Automation.NEVER;
    three.advance(300);
    assertThat(three.restarts()).containsOnly(0);

    second.request(false, 60);
    three.advance(5);
    assertThat(three.restarts()).containsExactly(0, 1, 0);
  }

  @Test
  void theOnlyWorkerRestartsOnlyByForce() {
    var alone = new RestartingCluster(1, true, TestSeed.get());
    alone.worker(1).issues = List.of(USED_UP);
    alone.advance(300);
    assertThatThrownBy(() -> alone.worker(1).request(false, 60))
        .hasMessageContaining("only worker");
    assertThat(alone.restarts()).containsOnly(0);

    alone.worker(1).request(true, 60);
    alone.advance(5);
    assertThat(alone.restarts()).containsOnly(1);
  }

  @Test
  void aWorkerWithoutASupervisorNeverRestarts() {
    second.supervised = false;
    second.issues = List.of(USED_UP);
    assertThatThrownBy(() -> second.request(true, 5))
        .hasMessageContaining("nothing would start it");
    three.advance(300);
    assertThat(second.restarts).isZero();
  }

  @Test
  void noWorkerRestartsWhileAnotherIsDown() {
    three.worker(3).node.kill();
    second.issues = List.of(USED_UP);
    three.advance(1_200);
    assertThat(second.warning()).contains("only 2 of 3 workers are up");
    assertThat(second.restarts).isZero();

    three.worker(3).phase = RestartingCluster.Phase.DOWN;
    three.advance(120);
    assertThat(second.restarts).isOne();
  }

  @Test
  void aWorkerThatMustStayDoesNotHoldUpTheOthers() {
    three.worker(1).objection = Optional.of("it runs a program");
    three.workers.forEach(each -> each.issues = List.of(USED_UP));
    three.advance(300);
    assertThat(three.restarts()).containsExactly(0, 1, 1);
    assertThat(three.worker(1).warning()).contains("it runs a program");
  }

  @Test
  void runawayTasksRestartAWorkerOnlyIfThatDisturbsNothing() {
    three.workers.forEach(each -> each.issues = List.of(RUNAWAY));
    three.worker(1).tasks = 1;
    second.loss = Optional.of("entities would be lost");
    three.worker(3).published = Set.of("plugin");
    three.advance(600);
    assertThat(three.restarts()).containsOnly(0);
    assertThat(three.workers).noneMatch(each -> each.refusing);

    three.worker(1).tasks = 0;
    second.loss = Optional.empty();
    three.advance(300);
    assertThat(three.restarts()).containsExactly(1, 1, 0);
  }

  @Test
  void aWorkerThatIsUsedUpWaitsForRunningTasksButNotForQueuedOnes() {
    second.issues = List.of(USED_UP);
    second.tasks = 5;
    second.runningTasks = 2;
    three.advance(100);
    second.request(false, 600);
    three.advance(900);
    assertThat(second.restarts).isZero();
    assertThat(second.refusing).isTrue();
    assertThat(second.warning()).contains("waits for 2 to end");

    second.runningTasks = 0;
    three.advance(5);
    assertThat(second.restarts).isOne();
  }

  @Test
  void aWorkerThatWaitsForTasksLetsOnlyIdleOnesGoFirst() {
    second.issues = List.of(USED_UP);
    three.workers.forEach(each -> each.runningTasks = 1);
    three.advance(70);
    three.workers.forEach(each -> each.issues = List.of(USED_UP));
    for (int seconds = 0; seconds < 200; seconds++) {
      three.advance(1);
      assertThat(three.workers).map(each -> each.refusing).containsExactly(false, true, false);
    }

    three.worker(1).runningTasks = 0;
    three.worker(3).runningTasks = 0;
    three.advance(200);
    assertThat(three.restarts()).containsExactly(1, 0, 1);
    assertThat(second.refusing).isTrue();
    assertThat(three.overlaps).isEmpty();
  }

  @Test
  void aRequestWaitsForTasksAndChangesNothingIfItExpires() {
    second.tasks = 2;
    second.request(false, 100);
    three.advance(90);
    assertThat(second.refusing).isTrue();
    three.advance(20);
    assertThat(second.refusing).isFalse();
    assertThat(second.status().requested()).isFalse();
    assertThat(second.restarts).isZero();

    second.request(true, 15);
    three.advance(20);
    assertThat(second.restarts).isOne();
  }

  @Test
  void aRepeatedRequestRestartsOnce() {
    var order = new RestartStatus.Order(second.status().startedMillis(), "operator", false, 60_000);
    for (int copy = 0; copy < 2; copy++) {
      second.send(order);
      three.advance(200);
    }
    assertThat(second.restarts).isOne();
  }
}

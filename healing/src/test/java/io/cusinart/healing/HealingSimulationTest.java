package io.cusinart.healing;

import static io.cusinart.healing.ReconcilerHealthTest.AVOIDED;
import static io.cusinart.healing.ReconcilerHealthTest.NOT_READY;
import static io.cusinart.healing.ReconcilerHealthTest.RESTART;
import static io.cusinart.healing.ReconcilerHealthTest.USED_UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.healing.SimulatedPlatform.Worker;
import io.cusinart.healing.plan.RecoveryStep;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reconcilers in mode {@code act} on an idle cluster whose workers get seeded faults. */
final class HealingSimulationTest {

  private static final String SETTINGS =
      "healing.mode = 'act'\nscaling = {min = 2, max = 100, stabilization = '2 m'}";

  private static final int MAX_FAULTS = 12;

  private static void simulate(int nodes, long seed) {
    var random = new SplittableRandom(seed);
    var platform = new SimulatedPlatform(nodes, SETTINGS, seed);
    String run = nodes + " nodes, seed " + seed;
    platform.startSeconds = random.nextInt(3, 20);
    platform.beforeApply = step -> checkStep(platform, step, run);
    platform.advance(50);
    for (Worker each : List.copyOf(platform.workers)) {
      if (random.nextInt(nodes) < MAX_FAULTS) {
        injectFault(each, random);
        platform.advance(random.nextInt(3));
      }
    }
    platform.advance(random.nextInt(30));
    platform.workers.forEach(each -> each.issues.remove(RESTART));
    platform.advance(240 + 30 * Math.min(nodes, MAX_FAULTS));

    assertThat(platform.workers).as(run).allSatisfy(HealingSimulationTest::checkOutcome);
  }

  private static void injectFault(Worker worker, SplittableRandom random) {
    switch (random.nextInt(7)) {
      case 0, 1 -> worker.stuck = true;
      case 2, 3 -> {
        worker.issues.add(USED_UP);
        worker.incurable = random.nextBoolean();
      }
      case 4 -> worker.issues.add(random.nextBoolean() ? NOT_READY : AVOIDED);
      case 5 -> worker.issues.add(RESTART);
      default -> worker.losses = List.of("it has files");
    }
    if (worker.stuck && random.nextInt(4) == 0) {
      worker.objection = Optional.of("it runs a program");
      worker.handover = worker.objection;
    }
  }

  private static void checkStep(SimulatedPlatform platform, RecoveryStep step, String run) {
    String context = step.describe() + ", " + run;
    Worker target =
        platform.workers.stream()
            .filter(each -> each.name().equals(step.node()))
            .findAny()
            .orElseThrow(() -> new AssertionError(context));
    assertThat(platform.workers)
        .as("never two at once: %s", context)
        .allMatch(each -> each.node.isRunning() && !each.issues.contains(RESTART));
    assertThat(target.objection).as(context).isEmpty();
    if (step instanceof RecoveryStep.RemoveNode) {
      assertThat(target.losses).as(context).isEmpty();
      assertThat(platform.workers).as(context).allMatch(each -> each.issues.isEmpty());
    } else {
      assertThat(target.stuck || target.issues.contains(USED_UP)).as(context).isTrue();
    }
  }

  private static void checkOutcome(Worker worker) {
    assertThat(worker.restarts)
        .as("restarts of %s", worker.name())
        .isBetween(worker.incurable ? 1 : 0, 1);
    assertThat(worker.stuck)
        .as("%s is stuck", worker.name())
        .isEqualTo(worker.objection.isPresent());
    assertThat(worker.issues.contains(USED_UP))
        .as("%s is used up", worker.name())
        .isEqualTo(worker.incurable);
  }

  @Test
  void smallClustersHealOneNodeAtATimeWithoutAStorm() {
    for (int run = 0; run < 12; run++) {
      simulate(2 + run % 6, TestSeed.get() + run);
    }
  }

  @Test
  @Tag("long")
  void clustersOfUpToAHundredNodesHealOneNodeAtATimeWithoutAStorm() {
    for (int run = 0; run < 48; run++) {
      simulate(2 + run % 8, TestSeed.get() + run);
    }
    List.of(12, 25, 50, 100).forEach(nodes -> simulate(nodes, TestSeed.get() + nodes));
  }
}

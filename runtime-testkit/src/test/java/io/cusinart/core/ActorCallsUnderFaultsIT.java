package io.cusinart.core;

import io.cusinart.api.NodeState;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The {@link CallChecker} with a thin client and worker processes. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Timeout(600)
final class ActorCallsUnderFaultsIT {
  private static final String HOST = "worker-2";
  private static final String VICTIM = "worker-3";

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER = ClusterExtension.processes(3).withThinClient();

  private static CallChecker startCallers(Random random) {
    var checker = new CallChecker(CLUSTER.engine(), HOST, CLUSTER.workers(), random);
    awaitProgress(checker);
    return checker;
  }

  private static void awaitProgress(CallChecker checker) {
    var before = checker.progress();
    CLUSTER.await("all callers go on", () -> checker.hasAdvanced(before));
  }

  @Test
  void noCallIsLostRepeatedOrReorderedByResetsPausesAndTheKillOfACaller() {
    Random random = CLUSTER.random();
    CallChecker checker = startCallers(random);
    int kill = 10 + random.nextInt(10);
    for (int step = 0; step < 24; step++) {
      String worker = CLUSTER.workers().get(random.nextInt(3));
      if (step == kill) {
        CLUSTER.crash(VICTIM);
        CLUSTER.restart(VICTIM);
        CLUSTER.awaitMembers(3);
      } else if (step % 8 == 4) {
        pauseUntilSuspected(step == 4 ? HOST : worker, random.nextBoolean());
      } else if (random.nextBoolean()) {
        CLUSTER.workers().forEach(CLUSTER::reset);
      } else {
        CLUSTER.reset(random.nextBoolean() ? HOST : worker);
      }
      awaitProgress(checker);
    }

    checker.verify(List.of(VICTIM));
  }

  private static void pauseUntilSuspected(String worker, boolean withReset) {
    CLUSTER.pause(worker);
    CLUSTER.await(
        worker + " is suspected",
        () ->
            CLUSTER.engine().nodes().stream()
                .anyMatch(node ->
                    node.id().value().equals(worker) && node.state() == NodeState.SUSPECTED));
    if (withReset) {
      CLUSTER.reset(worker);
    }
    CLUSTER.resume(worker);
    CLUSTER.awaitMembers(3);
  }

  @Test
  void everyCallerFailsWhenTheWorkerOfItsActorIsKilled() {
    List<String> others = CLUSTER.workers().stream().filter(each -> !each.equals(HOST)).toList();
    var checker = new CallChecker(CLUSTER.engine(), HOST, others, CLUSTER.random());
    awaitProgress(checker);

    CLUSTER.crash(HOST);

    checker.verifyAllFail();
    CLUSTER.restart(HOST);
    CLUSTER.awaitMembers(3);
  }
}

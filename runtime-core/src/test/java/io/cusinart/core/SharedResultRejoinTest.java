package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests shared results whose owner or holder leaves the cluster, and hedged producers. */
@Tag("long")
@Timeout(240)
final class SharedResultRejoinTest {

  private static final AtomicInteger RUNS = new AtomicInteger();
  private static final CountDownLatch LATE = new CountDownLatch(1);

  private static void awaitEmptyWorkers(ResultCluster cluster) {
    await()
        .atMost(ResultCluster.PATIENCE)
        .until(() ->
            cluster.workers.nodes().stream()
                .map(worker -> ResultCluster.blocksOf(worker).usage())
                .allMatch(usage -> usage.memoryBytes() + usage.diskBytes() == 0));
  }

  @Test
  void aRemovedOwnerLosesItsResultsAndComputesThemAgainAfterRejoining(@TempDir Path data) {
    try (var cluster = new ResultCluster(data, "")) {
      TaskGate gate = TaskGate.create();
      var stored =
          cluster.engine.submitShared(
              (size, _) -> ResultCluster.noise(1, size), ResultCluster.LARGE);
      stored.task().join();
      var running = cluster.engine.submitShared(gate.heldTask(), 5);
      var waiting = cluster.engine.submitShared((x, _) -> x.get() + stored.get().length, running);
      gate.awaitStarted(1);

      cluster.client.running().down();
      awaitEmptyWorkers(cluster);
      assertThat(Stages.join(running.task().outcome())).isNotInstanceOf(Outcome.Completed.class);
      gate.open();

      assertThat(waiting.get()).isEqualTo(ResultCluster.LARGE + 5);
      cluster.client.running().terminate();
      awaitEmptyWorkers(cluster);
    }
  }

  @Test
  void theResultsOfADrainedWorkerAreComputedAgain(@TempDir Path data) {
    try (var cluster = new ResultCluster(data, "");
        var result =
            cluster.engine.submitShared(
                (size, _) -> ResultCluster.noise(1, size), ResultCluster.LARGE)) {
      NodeId holder = Stages.join(result.task().outcome()).receipt().attempts().getLast().node();

      cluster.nodes().filter(node -> node.self().id().equals(holder)).forEach(Cusinart::close);

      assertThat(cluster.engine.submit((x, _) -> x.get(), result).join())
          .isEqualTo(ResultCluster.noise(1, ResultCluster.LARGE));
    }
  }

  /** Returns other bytes in each attempt. The first one ends only after the hedge has. */
  record SlowAtFirst() implements DistributedComputation<Integer, byte[]> {
    @Override
    public byte[] execute(Integer bytes, TaskContext task) {
      int run = RUNS.incrementAndGet();
      while (run == 1 && LATE.getCount() > 0) {
        try {
          LATE.await();
        } catch (InterruptedException _) {
          // The attempt ignores its cancellation, so that it ends late.
        }
      }
      return ResultCluster.noise(run, bytes);
    }

    @Override
    public ComputationCost estimateCost(Integer bytes) {
      return ComputationCost.LIGHT.asBlocking();
    }
  }

  @Test
  void allReadersOfAHedgedRandomResultSeeTheSameVersion(@TempDir Path data) {
    try (var cluster = new ResultCluster(data, "");
        var result =
            cluster.engine.submitShared(
                new SlowAtFirst(), ResultCluster.LARGE, Options.DEFAULT.withHedging())) {
      result.task().join();
      LATE.countDown();

      assertThat(cluster.engine.broadcast((x, _) -> x.get(), result).values())
          .hasSize(3)
          .allSatisfy(read ->
              assertThat(Stages.join(read)).isEqualTo(ResultCluster.noise(2, ResultCluster.LARGE)));
    }
  }
}

package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.TaskContext;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Blocking inputs that have not waited travel in batches, and still run at once if they wait. */
@Tag("cluster")
@Timeout(120)
final class BlockingBatchesTest {
  private static final int WAITING = 400;
  private static final int LEADING = 3_000;
  private static final AtomicReference<CountDownLatch> MEETING = new AtomicReference<>();

  /** Waits for all other inputs that are true. Returns whether it ran in a batch. */
  record Meet() implements DistributedComputation<Boolean, Boolean> {
    @Override
    public Boolean execute(Boolean waits, TaskContext task) throws InterruptedException {
      if (waits) {
        MEETING.get().countDown();
        MEETING.get().await();
      }
      return task.getClass().getSimpleName().equals("ElementContext");
    }

    @Override
    public ComputationCost estimateCost(Boolean waits) {
      return ComputationCost.UNKNOWN.asBlocking();
    }
  }

  @Test
  void inputsOfOneBatchMayWaitForEachOther() {
    List<Boolean> inputs =
        IntStream.range(-LEADING, 3 * WAITING).mapToObj(n -> n >= 0 && n % 3 == 0).toList();
    try (var cluster = LocalCluster.start(2, NodeSettings.defaults())) {
      ExecutionEngine engine = cluster.nodes().getFirst().engine();
      await()
          .atMost(Duration.ofSeconds(100))
          .pollInSameThread()
          .until(() -> {
            MEETING.set(new CountDownLatch(WAITING));
            return engine.mapAll(new Meet(), inputs).subList(LEADING, inputs.size()).contains(true);
          });
      assertThat(MEETING.get().getCount()).isZero();
    }
  }
}

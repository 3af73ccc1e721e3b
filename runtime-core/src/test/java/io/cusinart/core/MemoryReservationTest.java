package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tasks that each declare most of the free heap, from the submitter to the worker. */
@Tag("cluster")
@Timeout(60)
final class MemoryReservationTest {

  private static final ComputationCost LARGE =
      ComputationCost.LIGHT.withMemoryBytes(FreeHeap.fitsOnlyOnce());
  private static final AtomicInteger RUNNING = new AtomicInteger();
  private static final CountDownLatch GATE = new CountDownLatch(1);

  /** Returns how many of its kind run, including itself. */
  record Counting() implements DistributedComputation<Integer, Integer> {
    @Override
    public ComputationCost estimateCost(Integer input) {
      return LARGE.asBlocking();
    }

    @Override
    public Integer execute(Integer input, TaskContext task) throws InterruptedException {
      int running = RUNNING.incrementAndGet();
      GATE.await();
      RUNNING.decrementAndGet();
      return running;
    }
  }

  /** Returns the number of leaves of a binary tree of tasks. */
  record Tree() implements DistributedComputation<Integer, Integer> {
    @Override
    public ComputationCost estimateCost(Integer depth) {
      return LARGE;
    }

    @Override
    public Integer execute(Integer depth, TaskContext task) {
      return depth == 0
          ? 1
          : task.engine().mapAll(this, List.of(depth - 1, depth - 1)).stream()
              .reduce(0, Integer::sum);
    }
  }

  @Test
  void tasksThatDoNotFitTogetherRunOneAfterTheOther() {
    try (var cluster = LocalCluster.start(1, NodeSettings.defaults())) {
      var engine = cluster.engine();
      List<TaskHandle<Integer>> handles =
          Collections.nCopies(6, 0).stream()
              .map(each -> engine.submit(new Counting(), each))
              .toList();
      await().atMost(Duration.ofSeconds(30)).until(() -> RUNNING.get() > 0);
      GATE.countDown();

      assertThat(handles.stream().map(TaskHandle::join)).containsOnly(1);
    }
  }

  @Test
  void nestedTasksDoNotDeadlockOnTheReservationsOfTheirParents() {
    try (var cluster = LocalCluster.start(2, NodeSettings.defaults())) {
      assertThat(cluster.engine().mapAll(new Tree(), List.of(2, 2, 2))).containsOnly(4);
    }
  }
}

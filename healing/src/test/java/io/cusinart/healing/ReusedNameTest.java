package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.healing.plan.HealingSettings;
import io.cusinart.healing.plan.ProvisionedNode;
import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep;
import io.cusinart.healing.plan.ScalingPolicy;
import io.cusinart.healing.plan.ThresholdManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real workers on a platform that reuses names, and has no room for further nodes. */
@Tag("cluster")
@Tag("slow")
@Timeout(300)
final class ReusedNameTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ClusterToml FILE =
      ClusterToml.parse("test", "cluster.size = 4\nexecution.cpu-threads = 1");
  private static final HealingSettings SETTINGS =
      new HealingSettings(
          HealingSettings.Mode.ACT,
          Duration.ofMillis(700),
          Duration.ofSeconds(3),
          new ScalingPolicy(
              3,
              5,
              Duration.ofSeconds(2),
              Duration.ofSeconds(4),
              Duration.ofSeconds(8),
              new ThresholdManager(0.6, 0.7, 0.8, Duration.ofSeconds(1))));

  /** Keeps a processor busy until it is cancelled. */
  private record Busy() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      while (!Thread.currentThread().isInterrupted()) {
        Thread.onSpinWait();
      }
      return input;
    }
  }

  /** Calls every ordered node running, as a StatefulSet does, but starts only the first four. */
  private static final class Fleet implements NodeProvisioner, AutoCloseable {
    private final List<Cusinart> nodes = new CopyOnWriteArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private final ExecutorService stopping = Executors.newSingleThreadExecutor();
    private int ordered = 4;

    void start() {
      for (int index = 0; index < 4; index++) {
        List<String> seeds = nodes.stream().limit(1).map(each -> each.self().address()).toList();
        nodes.add(Cusinart.start(FILE.alone().withName("pod-" + index).withSeeds(seeds)));
      }
      nodes.forEach(node -> SelfHealingCluster.start(node, this, SETTINGS));
    }

    synchronized int ordered() {
      return ordered;
    }

    synchronized boolean hasRestarted() {
      return steps.stream().anyMatch(step -> step.startsWith("RestartNode"));
    }

    synchronized List<String> resizingSteps() {
      return steps.stream().filter(step -> !step.startsWith("RestartNode")).toList();
    }

    @Override
    public synchronized ProvisionedNodes observeNodes() {
      return ProvisionedNodes.of(
          "v" + steps.size(),
          IntStream.range(0, ordered).mapToObj(i -> ProvisionedNode.running("pod-" + i)).toList());
    }

    @Override
    public synchronized boolean applyStep(String version, RecoveryStep step) {
      if (!version.equals("v" + steps.size())) {
        return false;
      }
      steps.add(step.describe());
      if (step instanceof RecoveryStep.AddNode) {
        ordered++;
      } else if (step instanceof RecoveryStep.RemoveNode) {
        ordered--;
        if (ordered < nodes.size()) {
          stopping.execute(nodes.removeLast()::close);
        }
      }
      return true;
    }

    @Override
    public void close() {
      stopping.close();
      nodes.reversed().forEach(Cusinart::close);
    }
  }

  @Test
  void ordersThatFollowAShrinkAtOnceAreCancelledWhenTheLoadIsGone() {
    try (var fleet = new Fleet()) {
      fleet.start();
      Cusinart first = fleet.nodes.getFirst();
      await("the idle cluster shrinks").atMost(TIMEOUT).until(() -> fleet.ordered() == 3);

      List<TaskHandle<Integer>> burst =
          IntStream.range(0, 12)
              .mapToObj(input -> first.engine().submit(new Busy(), input, Options.DEFAULT))
              .toList();
      try {
        await("the burst orders two nodes").atMost(TIMEOUT).until(() -> fleet.ordered() == 5);
        await("an order is overdue").atMost(TIMEOUT).until(fleet::hasRestarted);
      } finally {
        burst.forEach(TaskHandle::cancel);
      }

      await("the orders are cancelled").atMost(TIMEOUT).until(() -> fleet.ordered() == 3);
      await("the size follows")
          .atMost(TIMEOUT)
          .until(() -> first.services().membership().now().expectedWorkers() == 3);
      assertThat(fleet.resizingSteps())
          .containsExactly(
              "RemoveNode pod-3", "AddNode", "AddNode", "RemoveNode pod-4", "RemoveNode pod-3");
    }
  }
}

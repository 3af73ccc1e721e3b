package io.cusinart.healing.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeState;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.healing.plan.RecoveryStep.ReplicateState;
import io.cusinart.healing.plan.RecoveryStep.SetClusterSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A fluid model of a cluster under the real planner, in steps of one second: nodes have 2
 * processors and start in 15 s, and one observation in 20 lacks a report.
 */
final class ScalingModel {

  private static final long SECOND = 1_000_000_000L;
  private static final int THREADS = 2;
  private static final int START_SECONDS = 15;
  private static final int REVERSAL_SECONDS = 300;

  private static final class Node {
    private final String name;
    private final int upAt;
    private double busy;

    Node(int number, int upAt) {
      this.name = "node-" + number;
      this.upAt = upAt;
    }
  }

  private final Random random;
  private final ClusterHistory history;
  private final List<Node> nodes = new ArrayList<>();
  private int now;
  private int nextLook;
  private int size = 3;
  private long round;
  private double backlog;
  private int addedAt = -REVERSAL_SECONDS;
  private boolean reportMissing;
  private boolean reversed;
  private int peak;

  ScalingModel(HealingSettings settings, long seed) {
    this.random = new Random(seed);
    this.history = new ClusterHistory(settings);
    this.nextLook = random.nextInt(10);
    IntStream.rangeClosed(1, size).forEach(number -> nodes.add(new Node(number, -100)));
  }

  /** Runs one second in which work for this many processors arrives, give or take a fifth. */
  void runSecond(double processors) {
    int up = nodesUp();
    backlog += processors * random.nextDouble(0.8, 1.2);
    double done = Math.min(backlog, THREADS * up);
    backlog -= done;
    nodes.subList(0, up).forEach(node -> node.busy += done / up);
    if (++now >= nextLook) {
      for (Optional<RecoveryStep> step = look(); step.isPresent(); step = look()) {
        apply(step.get());
      }
      nextLook = now + (nodesUp() < nodes.size() || reportMissing ? 1 : 5);
    }
  }

  private Optional<RecoveryStep> look() {
    int up = nodesUp();
    int missing = random.nextInt(20 * up);
    var members = new HashMap<String, NodeState>();
    var reports = new HashMap<String, WorkerReport>();
    for (int i = 0; i < up; i++) {
      Node node = nodes.get(i);
      members.put(node.name, NodeState.UP);
      var usage =
          new PoolUsage(
              THREADS,
              (now - node.upAt + 1) * SECOND,
              (long) (node.busy * SECOND),
              (long) (backlog / up * SECOND),
              false);
      if (i != missing) {
        reports.put(node.name, new WorkerReport(node.upAt, usage, size, false, round, ""));
      }
    }
    var provisioned =
        ProvisionedNodes.of(
            "", nodes.stream().map(node -> ProvisionedNode.running(node.name)).toList());
    var seen = new ClusterSnapshot(now * SECOND, provisioned, members, reports);
    history.add(seen);
    reportMissing = missing < up;
    return RecoveryManager.next(seen, history).step();
  }

  private void apply(RecoveryStep step) {
    switch (step) {
      case ReplicateState replicate -> round = replicate.round();
      case SetClusterSize resize -> size = resize.size();
      case AddNode _ -> {
        nodes.add(new Node(nodes.size() + 1, now + START_SECONDS));
        addedAt = now;
      }
      case RemoveNode _ -> {
        nodes.removeLast();
        reversed |= now - addedAt < REVERSAL_SECONDS;
      }
      default -> throw new AssertionError(step);
    }
    peak = Math.max(peak, nodes.size());
    assertThat(nodes.size()).isBetween(3, size);
    assertThat(2 * nodesUp()).as("a majority is up").isGreaterThan(size);
  }

  int nodesUp() {
    int up = nodes.size();
    while (nodes.get(up - 1).upAt > now) {
      up--;
    }
    return up;
  }

  int peak() {
    return peak;
  }

  /** Tests if a node was removed within five minutes after one was added. */
  boolean reversed() {
    return reversed;
  }
}

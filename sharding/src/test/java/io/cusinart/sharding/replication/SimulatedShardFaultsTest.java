package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the histories of clients on a simulated cluster whose nodes are killed, paused and cut
 * off. {@code -Dcusinart.test.seed=N} begins with another seed.
 */
@Tag("pure")
@Tag("slow")
final class SimulatedShardFaultsTest {

  private static final ShardSettings SMALL_LOGS =
      SimulatedShards.SETTINGS
          .withSnapshotBytes(2_000)
          .withReplaceAfter(Duration.ZERO)
          .withTimeout(Duration.ofSeconds(3));

  private static final int STEPS = 800;

  /** Operations to one register at the same time; a search among many more takes too long. */
  private static final int MAX_OPEN = 6;

  private static String run(long seed) {
    int nodes = seed % 2 == 0 ? 3 : 5; // With five, replicas move whenever a node is away.
    var shards = new SimulatedShards(nodes, seed, SMALL_LOGS);
    SimulatedCluster cluster = shards.cluster;
    Random random = cluster.random();
    var history = new ShardHistory(() -> cluster.now().toNanos());
    cluster.advance(Duration.ofSeconds(3));
    for (int i = 0; i < STEPS; i++) {
      SimulatedNode node = cluster.node(1 + random.nextInt(nodes));
      String name = "r" + (i / 60 * 3 + random.nextInt(3));
      if (node.isRunning() && history.open(name) < MAX_OPEN) {
        String request =
            switch (random.nextInt(3)) {
              case 0 -> "append " + i + ",";
              case 1 -> "write " + i + ",";
              default -> "read";
            };
        var _ = history.run(shards.on(number(node)), name, request);
      }
      disturb(shards, node, random.nextInt(100));
      cluster.advance(Duration.ofMillis(random.nextInt(30)));
    }
    cluster.joinAll();
    for (SimulatedNode each : cluster.nodes()) {
      each.files().repair();
      if (each.isRunning()) {
        each.resume();
      } else {
        shards.restart(each);
      }
    }
    cluster.advance(Duration.ofSeconds(20));
    assertThat(shards.execute(1, "write last x")).as("seed %d", seed).isEqualTo("done");
    assertThat(history.violations()).as("seed %d, %s", seed, history).isEmpty();
    assertThat(shards.list(1)).as("seed %d", seed).allMatch(ShardStatus::healthy);
    return history.toString();
  }

  private static int number(SimulatedNode node) {
    return Integer.parseInt(node.id().value().substring("node-".length()));
  }

  private static void disturb(SimulatedShards shards, SimulatedNode node, int kind) {
    SimulatedCluster cluster = shards.cluster;
    SimulatedNode other = cluster.node(1 + cluster.random().nextInt(cluster.nodes().size()));
    switch (kind) {
      case 0 -> {
        if (cluster.nodes().stream().allMatch(SimulatedNode::isRunning)) {
          node.kill();
        }
      }
      case 1, 2, 3 ->
          cluster.nodes().stream().filter(each -> !each.isRunning()).forEach(shards::restart);
      case 4 -> {
        if (node.isRunning()) {
          node.pause();
        }
      }
      case 5, 6, 7 ->
          cluster.nodes().stream().filter(SimulatedNode::isRunning).forEach(SimulatedNode::resume);
      case 8 -> cluster.isolate(node);
      case 9 -> cluster.cutOneWay(node, other);
      case 10, 11, 12 -> cluster.joinAll();
      case 13 -> cluster.disconnect(node, other);
      case 14 -> {
        if (cluster.random().nextInt(4) == 0) {
          node.files().fill();
        }
      }
      case 15, 16 -> cluster.nodes().forEach(each -> each.files().repair());
      default -> {}
    }
  }

  @Test
  void historiesAreLinearizableWhileNodesFail() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + 8; seed++) {
      var _ = run(seed);
    }
  }

  @Test
  @Tag("long")
  void manyHistoriesAreLinearizableWhileNodesFail() {
    for (long seed = 1_000; seed < 1_500; seed++) {
      var _ = run(seed);
    }
  }
}

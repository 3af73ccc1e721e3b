package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.cusinart.core.TestSeed;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Grows a cluster from one node to seven and drains it back to one in a random order, with
 * restarts, wiped disks and large snapshots, while a client writes. {@code -Dcusinart.test.seed=N}
 * begins with another seed, and {@code -Dseeds=N} runs more.
 */
@Tag("pure")
@Tag("slow")
final class SimulatedOperationsTest {

  private static final int MAX_NODES = 7;
  private static final int SHARDS = 3;
  private static final int CLIENT = 2;

  @Test
  void shardsStayAvailableWhileTheClusterGrowsAndShrinks() {
    runSeeds(TestSeed.get(), Integer.getInteger("seeds", 2));
  }

  @Test
  @Tag("long")
  void shardsStayAvailableInManyOrdersOfOperations() {
    runSeeds(1_000, 100);
  }

  private static void runSeeds(long first, int count) {
    for (long seed = first; seed < first + count; seed++) {
      assertThatCode(new Scenario(seed)::run).as("seed %d", seed).doesNotThrowAnyException();
    }
  }

  /** One seeded sequence of operations. */
  private static final class Scenario {

    private final SimulatedShards shards;
    private final SimulatedCluster cluster;
    private final Random random;
    private final List<SimulatedNode> running = new ArrayList<>();
    private final List<SimulatedNode> drained = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();

    Scenario(long seed) {
      var space = new HashSpace(SHARDS, 1 + (int) (seed % 5));
      shards =
          new SimulatedShards(
              1, seed, ShardSettings.DEFAULT.withSpace(space).withSnapshotBytes(2_000));
      cluster = shards.cluster;
      random = cluster.random();
      running.add(cluster.node(1));
      shards.open(cluster.addClient());
    }

    void run() {
      shards.pad(CLIENT, 0, 5 << 20);
      cluster.setLatency(Duration.ofMillis(1), Duration.ofMillis(1 + random.nextInt(150)));
      writeFrom(0);
      for (int target : List.of(MAX_NODES, 1)) {
        for (int step = 0; running.size() != target; step++) {
          assertThat(step).as("steps towards %d nodes", target).isLessThan(200);
          operate(target > running.size());
          cluster.advance(Duration.ofMillis(random.nextInt(3) * random.nextLong(1_500)));
        }
      }
      awaitComplete();
      List<String> expected = List.copyOf(acknowledged);
      var found = new ArrayList<String>();
      for (int shard = 0; shard < SHARDS; shard++) {
        byte[] all =
            cluster.await(
                shards.on(CLIENT).execute(shard, Registers.bytes("append a end" + shard)));
        found.addAll(List.of(Registers.text(all).split(",", -1)));
      }
      assertThat(found).containsAll(expected).doesNotHaveDuplicates();
    }

    private void writeFrom(int number) {
      var _ =
          shards
              .on(CLIENT)
              .execute(number % SHARDS, Registers.bytes("append a " + number + ","))
              .thenRun(() -> acknowledged.add(Integer.toString(number)));
      var _ =
          cluster
              .node(CLIENT)
              .services()
              .scheduler()
              .after(Duration.ofMillis(200), () -> writeFrom(number + 1));
    }

    private void operate(boolean growing) {
      Collections.shuffle(running, random);
      SimulatedNode node = running.getFirst();
      switch (random.nextInt(10)) {
        case 0 -> restart(node);
        case 1 -> wipe(node);
        case 2 -> resize(!growing);
        default -> resize(growing);
      }
    }

    private void resize(boolean growing) {
      if (!growing) {
        drain(List.copyOf(running.subList(0, Math.min(running.size(), 1 + random.nextInt(2)))));
      } else if (running.size() < MAX_NODES) {
        add();
      }
    }

    private void add() {
      if (drained.isEmpty() || random.nextBoolean()) {
        running.add(shards.add());
      } else {
        running.add(drained.removeFirst());
        shards.restart(running.getLast());
      }
    }

    private void restart(SimulatedNode node) {
      if (random.nextBoolean()) {
        node.kill();
      } else {
        node.shutDown();
      }
      cluster.advance(Duration.ofMillis(random.nextInt(4_000)));
      shards.restart(node);
    }

    /** Wipes a disk if the shards can lose one. */
    private void wipe(SimulatedNode node) {
      awaitComplete();
      if (shards.holdersSeenBy(numberOf(node)).stream().allMatch(each -> each.size() >= 3)) {
        shards.wipe(numberOf(node));
      }
    }

    /** Drains nodes concurrently, which they may refuse, and sometimes restarts another one. */
    private void drain(List<SimulatedNode> nodes) {
      var handovers = new ArrayList<CompletionStage<Boolean>>();
      nodes.forEach(each -> handovers.add(each.handOver().handle((_, refused) -> refused == null)));
      if (running.size() > nodes.size() && random.nextInt(4) == 0) {
        cluster.advance(Duration.ofMillis(random.nextInt(1_000)));
        restart(running.getLast());
      }
      for (SimulatedNode each : nodes) {
        if (cluster.await(handovers.removeFirst())) {
          each.kill();
          running.remove(each);
          drained.add(each);
        }
      }
    }

    private void awaitComplete() {
      shards.advanceSeconds(6);
      shards.advanceUntil(() -> running.stream().allMatch(each -> each.healthIssues().isEmpty()));
    }

    private int numberOf(SimulatedNode node) {
      return cluster.nodes().indexOf(node) + 1;
    }
  }
}

package io.cusinart.sharding.replication;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** {@link Registers} on the nodes of a simulated cluster. Not thread-safe. */
final class SimulatedShards {

  static final ShardSettings SETTINGS = ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3));

  private static final JsonMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  final SimulatedCluster cluster;
  private final ShardSettings settings;
  private final Map<SimulatedNode, RaftShards> shards = new HashMap<>();

  SimulatedShards(int workers, long seed, ShardSettings settings) {
    this.cluster = new SimulatedCluster(workers, seed);
    this.settings = settings;
    cluster.nodes().forEach(this::open);
  }

  void open(SimulatedNode node) {
    shards.put(node, RaftShards.open(node.services(), "shards", settings, PaddedRegisters::new));
  }

  RaftShards on(int node) {
    return Objects.requireNonNull(shards.get(cluster.node(node)));
  }

  /** Adds a node with the service. */
  SimulatedNode add() {
    SimulatedNode added = cluster.addWorker();
    open(added);
    return added;
  }

  /** Starts a node that was killed, with the files that it has. */
  void restart(SimulatedNode node) {
    var _ = node.start();
    open(node);
  }

  String execute(int node, String command) {
    return Registers.text(cluster.await(on(node).execute(0, Registers.bytes(command))));
  }

  String query(int node, String name) {
    return Registers.text(cluster.await(on(node).query(0, Registers.bytes(name))));
  }

  /** Sets the size of the state and of the snapshots of a shard. */
  void pad(int node, int shard, int bytes) {
    cluster.await(PaddedRegisters.pad(on(node), shard, bytes));
  }

  boolean isReady(int node) {
    return cluster.node(node).healthIssues().stream().noneMatch(HealthIssue::blocking);
  }

  /** Lets simulated time pass until a condition holds, for at most two minutes. */
  void advanceUntil(BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      if (i == 1_200) {
        throw new AssertionError(
            "still waiting: "
                + cluster.nodes().stream()
                    .filter(SimulatedNode::isRunning)
                    .map(each -> each + " " + each.healthIssues())
                    .toList());
      }
      cluster.advance(Duration.ofMillis(100));
    }
  }

  /** Returns the nodes that have a replica of each shard, as a node sees them. */
  List<List<String>> holdersSeenBy(int node) {
    return list(node).stream()
        .map(each -> each.replicas().stream().map(ShardStatus.Replica::node).toList())
        .toList();
  }

  void advanceSeconds(int seconds) {
    cluster.advance(Duration.ofSeconds(seconds));
  }

  /** Returns the shards as a node describes them to operators. */
  List<ShardStatus> list(int node) {
    String reply = cluster.await(cluster.node(node).command("shards", "list", "{}"));
    try {
      return JSON.readerForListOf(ShardStatus.class).at("/shards").readValue(reply);
    } catch (JsonProcessingException malformed) {
      throw new AssertionError(reply, malformed);
    }
  }

  /** Returns the number of the node that leads the first shard, as a node sees it. */
  int leaderSeenBy(int node) {
    return Integer.parseInt(list(node).getFirst().leader().substring("node-".length()));
  }

  /** Kills a node and starts it with an empty disk. */
  void wipe(int node) {
    cluster.node(node).kill();
    cluster.node(node).files().wipe();
    restart(cluster.node(node));
  }
}

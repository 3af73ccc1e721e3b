package io.cusinart.sharding.replication;

import io.cusinart.api.KeyOwners;
import io.cusinart.api.NodeId;
import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Shards that are replicated by Raft, one group for each. Thread-safe. */
public final class RaftShards implements ReplicatedShards, KeyOwners {

  private final HashSpace space;
  private final ShardNode node;
  private final ShardClient client;

  private RaftShards(HashSpace space, ShardNode node, ShardClient client) {
    this.space = space;
    this.node = node;
    this.client = client;
  }

  /**
   * Opens the shards of a service on a node; all nodes of the cluster do the same. Blocks while
   * what is on the disk is read. The shards accept commands once all configured workers have opened
   * them for the first time, and later whenever a majority of their replicas is there.
   *
   * @param name name of the service: at most 20 lower-case letters, digits and hyphens, beginning
   *     with a letter
   * @param machines creates the empty state machine of each replica on this node
   */
  public static RaftShards open(
      KernelServices node,
      String name,
      ShardSettings settings,
      Supplier<ReplicatedStateMachine> machines) {
    var shards = new ShardNode(node, name, settings, machines);
    return new RaftShards(
        settings.space(), shards, new ShardClient(shards, node.scheduler(), settings.timeout()));
  }

  @Override
  public int count() {
    return space.shards();
  }

  @Override
  public int shardOf(byte[] key) {
    return space.shardOf(key);
  }

  @Override
  public CompletionStage<byte[]> execute(int shard, byte[] command) {
    return client.execute(Objects.checkIndex(shard, count()), command);
  }

  @Override
  public CompletionStage<byte[]> query(int shard, byte[] query) {
    return client.query(Objects.checkIndex(shard, count()), query);
  }

  /**
   * Returns the node that leads the shard of a key, as far as this node knows. So the shards can be
   * the {@link KeyOwners} of a node, which {@code Target.ownerOf} asks.
   */
  @Override
  public Optional<NodeId> ownerOf(String key) {
    return node.leaderNodeOf(shardOf(key.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the node that should lead a shard in a calm cluster, if it is known. */
  public Optional<NodeId> firstOwnerOf(int shard) {
    return node.leaderNodeOf(shard);
  }

  @Override
  public void close() {
    node.close();
  }
}

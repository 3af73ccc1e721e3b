package io.cusinart.sharding.replication;

import io.cusinart.api.KeyOwners;
import io.cusinart.api.NodeId;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.directory.ShardTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shards that are replicated by Raft, one group for each. Thread-safe. */
public final class RaftShards implements ReplicatedShards, KeyOwners {

  private static final Logger LOG = LoggerFactory.getLogger(RaftShards.class);

  private final HashSpace space;
  private final Function<Optional<ShardTable>, ShardNode> nodes;
  private final List<Registration> keyOwners = new CopyOnWriteArrayList<>();
  private volatile ShardNode node;
  private boolean closed;

  private RaftShards(HashSpace space, Function<Optional<ShardTable>, ShardNode> nodes) {
    this.space = space;
    this.nodes = nodes;
    this.node = nodes.apply(Optional.empty());
  }

  /**
   * Opens the shards of a service on a node; all workers do the same, and clients that call them.
   * Blocks while what is on the disk is read. The shards accept commands once all configured
   * workers have opened them for the first time, and later whenever a majority of their replicas is
   * there.
   *
   * @param name name of the service: at most 25 lower-case letters, digits and hyphens, beginning
   *     with a letter
   * @param machines creates the empty state machine of each replica on this node
   */
  public static RaftShards open(
      KernelServices node,
      String name,
      ShardSettings settings,
      Supplier<ReplicatedStateMachine> machines) {
    return open(node, name, settings, machines, 0);
  }

  /**
   * Opens the shards of a service whose commands have changed between releases.
   *
   * @param version the highest version of the commands that the state machines understand, see
   *     {@link #supports}
   */
  public static RaftShards open(
      KernelServices node,
      String name,
      ShardSettings settings,
      Supplier<ReplicatedStateMachine> machines,
      int version) {
    RaftShards shards = openNamed(node, name, settings, machines, version);
    shards.keyOwners.add(node.addKeyOwners(shards));
    return shards;
  }

  /**
   * Opens shards that answer only {@code Target.ownerOf(name, key)}. Those from {@code open} also
   * answer {@code Target.ownerOf(key)}.
   */
  public static RaftShards openNamed(
      KernelServices node,
      String name,
      ShardSettings settings,
      Supplier<ReplicatedStateMachine> machines,
      int version) {
    if (version < 0) {
      throw new IllegalArgumentException("the version must be 0 or more but is " + version);
    }
    if (!name.matches("[a-z][a-z0-9-]{0,24}")) {
      throw new IllegalArgumentException(
          "the name of shards must be 1 to 25 of a-z 0-9 - and begin with a letter but is [%s]"
              .formatted(name));
    }
    var checked = new MachineSupplier(name, machines);
    var shards =
        new RaftShards(
            settings.space(),
            store -> new ShardNode(node, name, settings, checked, version, store));
    shards.start(false);
    shards.keyOwners.add(node.addKeyOwners(name, shards));
    return shards;
  }

  private void start(boolean droppedData) {
    node.start(droppedData);
    var _ =
        node.whenReplaced()
            .thenAccept(this::reopen)
            .exceptionally(failed -> {
              LOG.error("This node could not join the store of the others; restart it", failed);
              return null;
            });
  }

  private synchronized void reopen(Optional<Succession> next) {
    if (!closed) {
      node = nodes.apply(next.map(Succession::store));
      start(next.filter(Succession::dropsData).isPresent());
    }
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
    return node.clientOf(shard).execute(command.clone());
  }

  /**
   * Applies a command like {@link #execute(int, byte[])}. If it may have been applied when the
   * timeout ends, this call keeps asking for its reply during the grace period.
   */
  public CompletionStage<byte[]> execute(int shard, byte[] command, Duration grace) {
    return node.clientOf(shard).execute(command.clone(), grace);
  }

  @Override
  public CompletionStage<byte[]> query(int shard, byte[] query) {
    return node.clientOf(shard).query(query.clone());
  }

  @Override
  public CompletionStage<byte[]> watch(int shard, byte[] query, Duration wait) {
    return node.reads().watch(Objects.checkIndex(shard, count()), query.clone(), wait);
  }

  @Override
  public Optional<String> findDiskShortage(int shard) {
    return node.shortages().find(Objects.checkIndex(shard, count()));
  }

  @Override
  public int commonVersion() {
    return node.versions().common();
  }

  @Override
  public CompletionStage<Boolean> supports(int version) {
    return node.versions().supports(version);
  }

  /**
   * Returns the node that leads the shard of a key, as far as this node knows. {@code
   * Target.ownerOf} asks it.
   */
  @Override
  public Optional<NodeId> ownerOf(String key) {
    return node.leaderOf(shardOf(key.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the node that leads a shard, as far as this node knows. */
  public Optional<NodeId> leaderOf(int shard) {
    return node.leaderOf(Objects.checkIndex(shard, count()));
  }

  /**
   * Tests if a shard has no leader and most of its replicas are down or suspected, as far as this
   * node knows. Returns false before the shards have been created.
   */
  public boolean lacksQuorum(int shard) {
    return node.lacksQuorum(Objects.checkIndex(shard, count()));
  }

  /** Returns the node that should lead a shard in a calm cluster, if it is known. */
  public Optional<NodeId> firstOwnerOf(int shard) {
    return node.firstOwnerOf(Objects.checkIndex(shard, count()));
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    keyOwners.forEach(Registration::close);
    node.close();
  }
}

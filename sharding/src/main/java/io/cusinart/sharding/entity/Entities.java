package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The entities of a cluster, as one node hosts and uses them. Commands end with the node.
 * Thread-safe.
 *
 * <p>{@linkplain #stored Stored} entities run on the leader of their shard and are replicated by
 * Raft: no acknowledged command is lost, and none takes effect twice, while a majority of a shard's
 * nodes is there. {@linkplain #inMemory(String, Entity) In-memory} ones lose their state with their
 * node.
 */
public final class Entities implements AutoCloseable {

  private static final Duration MIN_IDLE = Duration.ofMillis(100);
  private static final Duration MAX_IDLE = Duration.ofDays(30);

  private final KernelServices node;
  private final Duration timeout;
  private final EntityHost host = new EntityHost();
  private final RaftShards shards;
  private final Map<String, EntityClient> clients = new ConcurrentHashMap<>();
  private final Map<String, InMemoryEntities<?, ?, ?>> inMemory = new ConcurrentHashMap<>();
  private final List<Registration> registrations = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  private Entities(KernelServices node, ShardSettings settings) {
    this.node = node;
    this.timeout = settings.timeout();
    // Added first to run last, when the shards have handed over their leadership.
    registrations.add(node.beforeLeaving(this::closeClients));
    this.shards =
        RaftShards.open(
            node, "entities", settings, () -> new EntityStore(host, node.scheduler()::execute));
  }

  /**
   * Opens the entities on a node; all workers of the cluster do the same, and the clients that use
   * them. Blocks while files are read.
   */
  public static Entities open(KernelServices node) {
    return open(node, ShardSettings.DEFAULT);
  }

  /** Opens the entities on a node with other settings, which must be the same on all nodes. */
  public static Entities open(KernelServices node, ShardSettings settings) {
    return new Entities(node, settings);
  }

  /**
   * Declares a type of stored entities. Their state is kept with the names of its components, so
   * that components can be added: older states have null or 0 there.
   *
   * @param type name of the type, under which the states are stored
   * @param initial state of an entity that was never saved; the same on all nodes
   * @throws RuntimeFailure.Invalid if the name is empty or contains a slash
   */
  public <S extends Entity<S, C, R>, C, R> EntityType<C, R> stored(String type, S initial) {
    var definition = new EntityDefinition<S, C, R>(type, initial, node.objects());
    host.add(definition);
    return clientOf(type).through(new StoredEntities<>(definition, shards, node.scheduler()));
  }

  /**
   * Declares a type of in-memory entities; all workers must do the same. An entity begins again
   * with the initial state when its node ends or its shard moves. Blocks briefly.
   *
   * @param initial immutable state with which each entity begins
   * @throws RuntimeFailure.Invalid if the name is empty, contains a slash, or was declared
   *     differently before
   * @throws IllegalArgumentException if the node is simulated
   */
  public <S extends Entity<S, C, R>, C, R> EntityType<C, R> inMemory(String type, S initial) {
    return declareInMemory(type, initial, Optional.empty());
  }

  /**
   * Declares a type of in-memory entities that are passivated, and so lose their state, when they
   * are idle.
   *
   * @param idle time without a command, 100 ms to 30 days; an entity may stay half as long again
   * @see #inMemory(String, Entity)
   */
  public <S extends Entity<S, C, R>, C, R> EntityType<C, R> inMemory(
      String type, S initial, Duration idle) {
    if (idle.compareTo(MIN_IDLE) < 0 || idle.compareTo(MAX_IDLE) > 0) {
      throw new RuntimeFailure.Invalid(
          "the idle time of [%s] must be 100 ms to 30 days but is %s".formatted(type, idle));
    }
    return declareInMemory(type, initial, Optional.of(idle));
  }

  @SuppressWarnings("unchecked") // Equal initial states have the same types.
  private <S extends Entity<S, C, R>, C, R> EntityType<C, R> declareInMemory(
      String type, S initial, Optional<Duration> idle) {
    var definition = new EntityDefinition<S, C, R>(type, initial, node.objects());
    var entities =
        (InMemoryEntities<S, C, R>) inMemory.computeIfAbsent(type, _ -> start(definition, idle));
    if (!entities.isDeclaredWith(initial, idle)) {
      throw new RuntimeFailure.Invalid(
          "[%s] is declared with another initial state or idle time; choose another name"
              .formatted(type));
    }
    return clientOf(type).through(entities);
  }

  private <S extends Entity<S, C, R>, C, R> InMemoryEntities<S, C, R> start(
      EntityDefinition<S, C, R> definition, Optional<Duration> idle) {
    var entities = new InMemoryEntities<>(definition, idle, shards, node);
    registrations.add(ActorAccess.of(node).onIncarnation(entities));
    return entities;
  }

  private EntityClient clientOf(String type) {
    EntityClient client =
        clients.computeIfAbsent(type, _ -> new EntityClient(type, node.scheduler(), timeout));
    if (closed) {
      client.close();
    }
    return client;
  }

  private void closeClients() {
    closed = true;
    clients.values().forEach(EntityClient::close);
  }

  /**
   * Fails the open commands of this node and stops its replicas, which blocks for a few seconds.
   * In-memory entities stay until the node leaves.
   */
  @Override
  public void close() {
    closeClients();
    registrations.forEach(Registration::close);
    shards.close();
  }
}

package io.cusinart.sharding.entity;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.entity.EntityActor.Answer;
import io.cusinart.sharding.replication.RaftShards;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Carries the commands of thin clients to in-memory entities. Such a client has no region, so it
 * calls a worker, which passes the command to its own. Thread-safe.
 */
final class EntityForwarder
    implements PeerHandler<EntityForwarder.Forwarded, Answer>, Registration {

  /** One copy of a command, and the time for which its caller waits. */
  record Forwarded(String type, InMemoryCommand command, long timeoutMillis) {}

  private static final PeerProtocol<Forwarded, Answer> PROTOCOL =
      PeerProtocol.of(
          "entity-commands",
          RecordCodec.of(Forwarded.class).withoutRoundTripCheck(),
          RecordCodec.of(Answer.class).withoutRoundTripCheck());

  /**
   * The longest wait for one copy. The entity repeats a later answer for one of the next copies.
   */
  private static final long MAX_TIMEOUT_MILLIS = 10_000;

  private final Membership membership;
  private final RaftShards table;
  private final Function<String, Optional<EntityRoute>> regions;
  private final PeerClient<Forwarded, Answer> peers;

  /** Registers the protocol. {@code regions} returns this node's region for a type. */
  EntityForwarder(
      KernelServices node, RaftShards table, Function<String, Optional<EntityRoute>> regions) {
    this.membership = node.membership();
    this.table = table;
    this.regions = regions;
    this.peers = node.peers().register(PROTOCOL, this);
  }

  /** Returns the route of a thin client to the entities of a type. */
  EntityRoute routeTo(String type) {
    return (command, attempt, timeout) -> {
      List<PeerId> workers = workersFor(command.shard());
      if (workers.isEmpty()) {
        return CompletableFuture.failedStage(EntityClient.unavailable("no worker is reachable"));
      }
      Duration limited = limit(timeout.toMillis());
      return peers.call(
          workers.get(attempt % workers.size()),
          new Forwarded(type, command, limited.toMillis()),
          limited);
    };
  }

  private static Duration limit(long timeoutMillis) {
    return Duration.ofMillis(Math.clamp(timeoutMillis, 1, MAX_TIMEOUT_MILLIS));
  }

  /** Returns the trusted workers, beginning with the likely owner, which needs no further hop. */
  private List<PeerId> workersFor(int shard) {
    NodeId owner = table.firstOwnerOf(shard).orElse(null);
    return membership.now().trustedOthers().stream()
        .sorted(Comparator.comparing(each -> !each.id().equals(owner)))
        .toList();
  }

  @Override
  public CompletionStage<Answer> onRequest(PeerId from, Forwarded request) {
    int shard = request.command().shard();
    if (shard < 0 || shard >= table.count()) {
      return CompletableFuture.failedStage(
          new RuntimeFailure.Invalid(
              "the shard must be 0 to %d but is %d; use the same settings on all nodes"
                  .formatted(table.count() - 1, shard)));
    }
    return regions
        .apply(request.type())
        .map(region -> region.send(request.command(), 0, limit(request.timeoutMillis())))
        .orElseGet(() ->
            CompletableFuture.failedStage(
                EntityClient.unavailable(
                    "this worker has no region for [%s]".formatted(request.type()))));
  }

  @Override
  public void close() {
    peers.close();
  }
}

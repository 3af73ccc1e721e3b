package io.cusinart.sharding.entity;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.sharding.entity.EntityActor.Answer;
import io.cusinart.sharding.entity.EntityActor.Ask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.ShardingMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * The region of Pekko Cluster Sharding for one type of entities in one actor system; on a client,
 * its proxy. Thread-safe.
 */
record EntityRegion(ActorSystem<?> system, ActorRef<Ask> region) implements EntityRoute {

  private static final int MAILBOX_CAPACITY = 1_024;

  /**
   * Starts a region, which ends with the actor system. Blocks briefly.
   *
   * @param idle time without a command after which an entity is passivated; empty for never
   */
  static EntityRegion start(
      ActorSystem<?> system,
      String type,
      Behavior<Ask> behavior,
      AllocationPolicy policy,
      Optional<Duration> idle) {
    var entity =
        org.apache.pekko.cluster.sharding.typed.javadsl.Entity.of(
                EntityTypeKey.create(Ask.class, type), _ -> behavior)
            .withRole(MemberRoles.WORKER)
            .withSettings(settings(system, idle))
            // The user's code must not hold up the actors of the node.
            .withEntityProps(
                MailboxSelector.bounded(MAILBOX_CAPACITY).withNext(DispatcherSelector.blocking()))
            .withAllocationStrategy(new TableAllocationStrategy(policy, Cluster.get(system)))
            .withMessageExtractor(new Extractor());
    return new EntityRegion(system, ClusterSharding.get(system).init(entity));
  }

  private static ClusterShardingSettings settings(ActorSystem<?> system, Optional<Duration> idle) {
    Map<String, Object> passivation =
        idle.map(time ->
                Map.<String, Object>of(
                    "passivation.strategy",
                    "default-idle-strategy",
                    "passivation.default-idle-strategy.idle-entity.timeout",
                    time))
            .orElse(Map.of());
    return ClusterShardingSettings.fromConfig(
        ConfigFactory.parseMap(passivation)
            .withFallback(
                ConfigFactory.parseResources(EntityRegion.class, "/cusinart-entities.conf"))
            .withFallback(system.settings().config().getConfig("pekko.cluster.sharding")));
  }

  @Override
  public CompletionStage<Answer> send(InMemoryCommand command, int attempt, Duration timeout) {
    return ask(
        replyTo ->
            new Ask(
                command.shard(),
                command.id(),
                command.caller(),
                command.number(),
                command.command(),
                command.following(),
                replyTo),
        timeout);
  }

  /** Sends one copy of a request. The stage fails if no answer comes in time. */
  CompletionStage<Answer> ask(Function<ActorRef<Answer>, Ask> request, Duration timeout) {
    try {
      return AskPattern.ask(region, request::apply, timeout, system.scheduler());
    } catch (IllegalStateException terminated) {
      return CompletableFuture.failedStage(terminated);
    }
  }

  /** Has the coordinator allocate a shard. */
  void allocate(int shard) {
    region.tell(
        new Ask(shard, "", 0, EntityActor.PROBE, new byte[0], List.of(), system.ignoreRef()));
  }

  /** The source of Pekko's ids: an entity's is its shard, a hyphen and its own id. */
  private static final class Extractor extends ShardingMessageExtractor<Ask, Ask> {

    @Override
    public String entityId(Ask ask) {
      return ask.shard() + "-" + ask.id();
    }

    @Override
    public String shardId(String entityId) {
      return entityId.substring(0, entityId.indexOf('-'));
    }

    @Override
    public Ask unwrapMessage(Ask ask) {
      return ask;
    }
  }
}

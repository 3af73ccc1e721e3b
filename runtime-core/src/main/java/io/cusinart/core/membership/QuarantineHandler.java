package io.cusinart.core.membership;

import io.cusinart.core.serialization.LocalMessage;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that marks this node as down when a worker has quarantined it.
 *
 * <p>Artery quarantines a member that was removed, or whose control stream has failed, and then
 * drops all its messages. Pekko's resolver stops a node that any member has quarantined, so a
 * starved client could remove every worker. This actor takes over from it and ignores clients. A
 * client's quarantine counts as a report, for which the {@link DowningPolicy} removes the client.
 */
public final class QuarantineHandler extends AbstractMatchingBehavior<QuarantineHandler.Command> {
  /** The name of this actor. */
  public static final String NAME = "quarantine-handler";

  private static final Logger LOG = LoggerFactory.getLogger(QuarantineHandler.class);

  /** The path of the parent of Pekko's resolver, which is not part of Pekko's public API. */
  private static final String PEKKO_DAEMON = "/system/cluster/core/daemon";

  private static final String PEKKO_RESOLVER = PEKKO_DAEMON + "/downingProvider";

  private static final Duration LOOKUP_TIMEOUT = Duration.ofMinutes(1);

  /** The messages that this actor accepts. */
  public sealed interface Command extends LocalMessage {}

  private record QuarantinedBy(long incarnation) implements Command {}

  private record ResolverFound(ActorRef resolver) implements Command {}

  private record ResolverMissing(Throwable cause) implements Command {}

  private final Cluster cluster;
  private boolean down;

  /**
   * Creates the handler, which does nothing unless the {@link PartitionResolver} decides. It
   * restarts immediately and without limit, and subscribes again each time.
   */
  public static Behavior<Command> create() {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context ->
                PartitionResolver.stableAfter(context.getSystem().settings().config()).isPresent()
                    ? new QuarantineHandler(context)
                    : Behaviors.empty()))
        .onFailure(SupervisorStrategy.restart());
  }

  private QuarantineHandler(ActorContext<Command> context) {
    super(context);
    this.cluster = Cluster.get(context.getSystem());
    context
        .getSystem()
        .eventStream()
        .tell(
            new EventStream.Subscribe<>(
                ThisActorSystemQuarantinedEvent.class,
                context.messageAdapter(
                    ThisActorSystemQuarantinedEvent.class,
                    event -> new QuarantinedBy(event.remoteAddress().uid()))));
    // The daemon creates the resolver while it starts, and answers a lookup only after that.
    context.pipeToSelf(
        lookUp(PEKKO_DAEMON).thenCompose(_ -> lookUp(PEKKO_RESOLVER)),
        (found, failed) -> failed == null ? new ResolverFound(found) : new ResolverMissing(failed));
  }

  private CompletionStage<ActorRef> lookUp(String path) {
    return cluster.system().actorSelection(path).resolveOne(LOOKUP_TIMEOUT);
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case QuarantinedBy(long incarnation) -> onQuarantinedBy(incarnation);
      case ResolverFound(ActorRef resolver) ->
          cluster
              .system()
              .eventStream()
              .unsubscribe(resolver, ThisActorSystemQuarantinedEvent.class);
      case ResolverMissing(Throwable cause) ->
          LOG.info("Pekko's resolver was not found, so it still reacts to quarantines", cause);
    }
    return this;
  }

  private void onQuarantinedBy(long incarnation) {
    for (Member each : cluster.state().getMembers()) {
      if (each.uniqueAddress().longUid() == incarnation
          && each.hasRole(MemberRoles.WORKER)
          && !down
          && !cluster.selfMember().status().equals(MemberStatus.down())) {
        down = true;
        LOG.warn(
            "Node [{}] marks itself as down, because [{}] has quarantined it",
            MemberObserver.describe(cluster.selfMember()).id(),
            MemberObserver.describe(each).id());
        cluster.down(cluster.selfAddress());
      }
    }
  }
}

package io.cusinart.core.submission.fallback;

import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.support.mailbox.HoldingQueue;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.jspecify.annotations.Nullable;

/**
 * The fallback of a member: actor messages, and the receptionist. Its actor receives the messages
 * of executors and passes them to the listener. Thread-safe.
 */
public final class ArteryFallback implements ExecutorFallback {

  /** Makes the actor watch an executor. */
  record Watch(ActorRoute executor) implements LocalMessage {}

  /** Makes the actor register this node's executor. */
  record Register(ActorRoute executor) implements LocalMessage {}

  private record ExecutorGone(ActorRoute executor) implements LocalMessage {}

  private final NodeManager nodes;
  private final ActorRef<DeathWitness.Command> witness;
  private final ActorRef<Receptionist.Command> receptionist;
  private final ActorRefResolver resolver;
  private final ActorRef<Object> actor;
  private final HoldingQueue.SharedLimit limit =
      new HoldingQueue.SharedLimit(HoldingRoute.MAX_HELD_BYTES);
  private volatile @Nullable Listener listener;

  /** Creates the fallback, with its actor as a child of {@code parent}. */
  @SuppressWarnings("serial") // The functions of a behavior are never serialized.
  public ArteryFallback(
      ActorContext<?> parent, NodeManager nodes, ActorRef<DeathWitness.Command> witness) {
    this.nodes = nodes;
    this.witness = witness;
    this.receptionist = parent.getSystem().receptionist();
    this.resolver = ActorRefResolver.get(parent.getSystem());
    Behavior<Object> behavior = Behaviors.receive(this::onMessage, (_, signal) -> onSignal(signal));
    this.actor =
        parent.spawn(
            Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume()), "submitter");
  }

  @Override
  public void setListener(Listener next) {
    listener = next;
    receptionist.tell(Receptionist.subscribe(TaskExecutor.KEY, actor.narrow()));
  }

  @Override
  public Optional<ExecutorRef> find(long incarnation) {
    return nodes
        .actorsOf(incarnation)
        .map(actors -> refTo(resolver.resolveActorRef(actors + TaskExecutor.nameFor(incarnation))))
        .map(executor -> new MemberRoute(new HoldingRoute(limit), executor));
  }

  /** Returns the reference to the executor with this actor. */
  public ExecutorRef refTo(ActorRef<TaskExecutor.Command> executor) {
    return new ActorRoute(executor, actor);
  }

  @Override
  public String replyAddress() {
    return resolver.toSerializationFormat(actor);
  }

  @Override
  public CompletionStage<String> lookUp(String host) {
    return CompletableFuture.supplyAsync(
        () -> {
          var resolved = new InetSocketAddress(host, 0);
          return resolved.isUnresolved() ? host : resolved.getAddress().getHostAddress();
        },
        Thread::startVirtualThread);
  }

  @Override
  public void reportRefused(ChannelOffer offer) {
    witness.tell(
        new DeathWitness.ConnectionRefused(offer.incarnation(), offer.host(), offer.port()));
  }

  private Behavior<Object> onMessage(ActorContext<Object> context, Object message) {
    Listener target = listener;
    if (target == null) {
      return Behaviors.unhandled();
    }
    switch (message) {
      case Reply reply -> target.onReply(reply);
      case TaskExecutor.ChannelOffered offer ->
          target.onOffer(
              new ChannelOffer(
                  offer.incarnation(),
                  offer.host(),
                  offer.port(),
                  offer.token(),
                  offer.mostBytes()));
      case Receptionist.Listing listing -> onListing(listing, target);
      case Watch(ActorRoute route) -> context.watchWith(route.executor(), new ExecutorGone(route));
      case Register(ActorRoute route) ->
          receptionist.tell(Receptionist.register(TaskExecutor.KEY, route.executor()));
      case ExecutorGone(ActorRoute route) ->
          TaskExecutor.incarnationOf(route.executor())
              .ifPresent(incarnation -> target.onTerminated(incarnation, route));
      default -> {
        return Behaviors.unhandled();
      }
    }
    return Behaviors.same();
  }

  private void onListing(Receptionist.Listing listing, Listener target) {
    var listed = new HashMap<Long, ExecutorRef>();
    for (ActorRef<TaskExecutor.Command> executor :
        listing.getAllServiceInstances(TaskExecutor.KEY)) {
      TaskExecutor.incarnationOf(executor).ifPresent(owner -> listed.put(owner, refTo(executor)));
    }
    target.onListed(listed);
  }

  private Behavior<Object> onSignal(Signal signal) {
    Listener target = listener;
    if (signal instanceof PostStop && target != null) {
      target.onStopped();
    }
    return Behaviors.same();
  }
}

package io.cusinart.sharding.internal.replica;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The actor of one {@link ShardReplica}.
 *
 * <p>Its supervisor logs an exception and resumes. A restart would be unsafe, because the state
 * machine may have applied half of a command. The replica stops itself instead, and the actor stays
 * to refuse requests until {@link LocalReplicas} closes it and opens the replica from its files.
 */
final class ReplicaActor extends ExtensibleBehavior<ReplicaMessage> {

  private final Consumer<ReplicaMessage> replica;
  private boolean inBatch;

  private ReplicaActor(Consumer<ReplicaMessage> replica) {
    this.replica = replica;
  }

  static Behavior<ReplicaMessage> create(Consumer<ReplicaMessage> replica) {
    return Behaviors.supervise(Behaviors.<ReplicaMessage>setup(_ -> new ReplicaActor(replica)))
        .onFailure(SupervisorStrategy.resume());
  }

  @Override
  public Behavior<ReplicaMessage> receive(
      TypedActorContext<ReplicaMessage> context, ReplicaMessage message) {
    if (message == ReplicaMessage.Signal.CLOSE) {
      return Behaviors.stopped();
    }
    if (message == ReplicaMessage.Signal.END_OF_BATCH) {
      inBatch = false;
    } else if (!inBatch) {
      inBatch = true;
      context.asJava().getSelf().tell(ReplicaMessage.Signal.END_OF_BATCH);
    }
    replica.accept(message);
    return Behaviors.same();
  }

  /** Closes the replica, also if the actor stops because its node has ended. */
  @Override
  public Behavior<ReplicaMessage> receiveSignal(
      TypedActorContext<ReplicaMessage> context, Signal signal) {
    if (signal instanceof PostStop) {
      replica.accept(ReplicaMessage.Signal.CLOSE);
    }
    return Behaviors.same();
  }
}

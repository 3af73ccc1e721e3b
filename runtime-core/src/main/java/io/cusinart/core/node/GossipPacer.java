package io.cusinart.core.node;

import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.serialization.LocalMessage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.typed.Subscribe;
import scala.reflect.ClassTag;

/**
 * The actor that makes Pekko gossip often while the membership changes, as the {@link
 * GossipSchedule} decides.
 *
 * <p>Pekko's intervals are fixed: short ones cost an idle node CPU time, and long ones delay joins
 * and removals. So {@code cusinart-node.conf} sets long ones, and this actor sends additional ticks
 * to Pekko's actors. The ticks are not part of Pekko's public API.
 */
final class GossipPacer extends AbstractMatchingBehavior<GossipPacer.Command> {

  static final String NAME = "gossip-pacer";

  /** The replicator from which a joining node learns about the executors of the others. */
  static final String RECEPTIONIST_REPLICATOR = "/system/clusterReceptionist/replicator";

  /** A Scala object that Java code cannot name. */
  private static final String REPLICATOR_TICK =
      Replicator.class.getName() + "$Internal$GossipTick$";

  enum Command implements LocalMessage {
    CHANGED,
    TICK
  }

  private final TimerScheduler<Command> timers;
  private final NodeDirectory nodes;
  private final Cluster cluster;
  private final ActorSelection replicator;
  private final Object replicatorTick;
  private final GossipSchedule schedule = new GossipSchedule();

  /** Creates the actor. It restarts immediately and without limit, and ticks after each start. */
  static Behavior<Command> create(NodeDirectory nodes) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new GossipPacer(context, timers, nodes))))
        .onFailure(SupervisorStrategy.restart());
  }

  private GossipPacer(
      ActorContext<Command> context, TimerScheduler<Command> timers, NodeDirectory nodes) {
    super(context);
    this.timers = timers;
    this.nodes = nodes;
    this.cluster = Cluster.get(context.getSystem());
    this.replicator = context.getSystem().classicSystem().actorSelection(RECEPTIONIST_REPLICATOR);
    this.replicatorTick =
        context
            .getSystem()
            .dynamicAccess()
            .getObjectFor(REPLICATOR_TICK, ClassTag.apply(Object.class))
            .get();
    org.apache.pekko.cluster.typed.Cluster.get(context.getSystem())
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(ClusterDomainEvent.class, _ -> Command.CHANGED),
                ClusterDomainEvent.class));
    context.getSelf().tell(Command.CHANGED);
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case CHANGED -> onChanged();
      case TICK -> onTick();
    }
    return this;
  }

  private void onChanged() {
    if (schedule.onChange()) {
      timers.startTimerWithFixedDelay(Command.TICK, GossipSchedule.TICK);
    }
  }

  private void onTick() {
    switch (schedule.onTick(isStable())) {
      case ROUND -> startRound();
      case SPEED_UP -> tellCluster(InternalClusterAction.GossipSpeedupTick$.MODULE$);
      case STOP -> timers.cancel(Command.TICK);
    }
  }

  private void startRound() {
    tellCluster(InternalClusterAction.LeaderActionsTick$.MODULE$);
    tellCluster(InternalClusterAction.GossipTick$.MODULE$);
    replicator.tell(replicatorTick, ActorRef.noSender());
    replicator.tell(Replicator.flushChanges(), ActorRef.noSender());
  }

  private void tellCluster(Object tick) {
    cluster.clusterCore().tell(tick, ActorRef.noSender());
  }

  /** The node's own directory also tells whether it has found the executor of each worker. */
  private boolean isStable() {
    CurrentClusterState state = cluster.state();
    return cluster.selfMember().status().equals(MemberStatus.up())
        && state.unreachable().isEmpty()
        && state.seenBy().size() == state.members().size()
        && nodes.nodes().stream().noneMatch(each -> each.state() != NodeState.UP);
  }
}

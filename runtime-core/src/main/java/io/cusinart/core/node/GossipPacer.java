package io.cusinart.core.node;

import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.serialization.LocalMessage;
import java.util.Set;
import java.util.function.IntSupplier;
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
import org.apache.pekko.cluster.Member;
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
  private final NodeManager nodes;
  private final IntSupplier slowdown;
  private final Cluster cluster;
  private final ActorSelection replicator;
  private final Object replicatorTick;
  private final GossipSchedule schedule = new GossipSchedule();

  /**
   * Creates the actor. It restarts immediately and without limit, and ticks after each start.
   *
   * @param slowdown supplies how much slower than normal this node runs
   */
  static Behavior<Command> create(NodeManager nodes, IntSupplier slowdown) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new GossipPacer(context, timers, nodes, slowdown))))
        .onFailure(SupervisorStrategy.restart());
  }

  private GossipPacer(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeManager nodes,
      IntSupplier slowdown) {
    super(context);
    this.slowdown = slowdown;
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
      timers.startTimerWithFixedDelay(Command.TICK, schedule.interval());
    }
  }

  private void onTick() {
    if (schedule.adapt(cluster.state().members().size(), slowdown.getAsInt())) {
      timers.startTimerWithFixedDelay(Command.TICK, schedule.interval());
    }
    switch (schedule.onTick(isStable())) {
      case ROUND -> startRound();
      case SPEED_UP -> tellCluster(InternalClusterAction.GossipSpeedupTick$.MODULE$);
      case STOP -> timers.cancel(Command.TICK);
    }
  }

  private void startRound() {
    tellCluster(InternalClusterAction.LeaderActionsTick$.MODULE$);
    tellCluster(InternalClusterAction.GossipTick$.MODULE$);
    if (nodes.hasMemberWithoutProfile()) {
      replicator.tell(replicatorTick, ActorRef.noSender());
      replicator.tell(Replicator.flushChanges(), ActorRef.noSender());
    }
  }

  private void tellCluster(Object tick) {
    cluster.clusterCore().tell(tick, ActorRef.noSender());
  }

  /**
   * An unreachable member that is not down blocks the leader, so further gossip is useless once all
   * others know of it. The node's own directory tells whether the receptionist has listed all
   * executors.
   */
  private boolean isStable() {
    CurrentClusterState state = cluster.state();
    Set<Member> unreachable = state.getUnreachable();
    boolean blocked = unreachable.stream().anyMatch(GossipPacer::blocksLeader);
    for (Member each : state.getMembers()) {
      boolean informed = state.seenBy().contains(each.address()) || unreachable.contains(each);
      if (!informed || !(blocked || each.status().equals(MemberStatus.up()))) {
        return false;
      }
    }
    return !state.members().isEmpty()
        && !(nodes.hasMemberWithoutProfile()
            && nodes.nodes().stream().anyMatch(each -> each.state() == NodeState.JOINING));
  }

  private static boolean blocksLeader(Member unreachable) {
    MemberStatus status = unreachable.status();
    return !status.equals(MemberStatus.down()) && !status.equals(MemberStatus.exiting());
  }
}

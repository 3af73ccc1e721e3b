package io.cusinart.core.node;

import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.PartitionResolver;
import io.cusinart.core.serialization.LocalMessage;
import java.util.HashSet;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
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
    PROGRESSED,
    PUSH,
    TICK
  }

  private final TimerScheduler<Command> timers;
  private final NodeManager nodes;

  private final Cluster cluster;
  private final ActorSelection replicator;
  private final Object replicatorTick;
  private final GossipSchedule schedule = new GossipSchedule();
  private final GossipTargets<Address> targets = new GossipTargets<>();

  /** The members by the events so far, which {@code cluster.state()} may not have seen yet. */
  private final Set<Address> members = new HashSet<>();

  private boolean pushQueued;

  /** Creates the actor. It restarts immediately and without limit, and ticks after each start. */
  static Behavior<Command> create(NodeManager nodes) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new GossipPacer(context, timers, nodes))))
        .onFailure(SupervisorStrategy.restart());
  }

  private GossipPacer(
      ActorContext<Command> context, TimerScheduler<Command> timers, NodeManager nodes) {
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
                context.messageAdapter(ClusterDomainEvent.class, this::toCommand),
                ClusterDomainEvent.class));
    context.getSelf().tell(Command.CHANGED);
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case CHANGED -> {
        onChanged();
        if (isSmall()) {
          tellCluster(InternalClusterAction.LeaderActionsTick$.MODULE$);
        }
      }
      case PUSH -> push();
      case PROGRESSED -> {
        schedule.onProgress();
        onChanged();
        if (isSmall() && !pushQueued) {
          pushQueued = true;
          getContext().getSelf().tell(Command.PUSH);
        }
      }
      case TICK -> onTick();
    }
    return this;
  }

  private Command toCommand(ClusterDomainEvent event) {
    if (!(event instanceof ClusterEvent.MemberEvent changed)) {
      return Command.CHANGED;
    }
    if (changed instanceof ClusterEvent.MemberRemoved) {
      members.remove(changed.member().address());
    } else {
      members.add(changed.member().address());
    }
    return Command.PROGRESSED;
  }

  private boolean isSmall() {
    return GossipSchedule.isSmall(members.size());
  }

  /** Sends a change to all members at once, which is cheap only in a small cluster. */
  private void push() {
    pushQueued = false;
    members.stream()
        .filter(each -> !each.equals(cluster.selfAddress()))
        .forEach(each -> tellCluster(new InternalClusterAction.SendGossipTo(each)));
    tellCluster(InternalClusterAction.LeaderActionsTick$.MODULE$);
  }

  private void onChanged() {
    if (schedule.onChange()) {
      timers.startTimerWithFixedDelay(Command.TICK, schedule.interval());
    }
  }

  private void onTick() {
    if (schedule.adapt(cluster.state().members().size(), nodes.slowdown())) {
      timers.startTimerWithFixedDelay(Command.TICK, schedule.interval());
    }
    CurrentClusterState state = cluster.state();
    Set<Member> unreachable = PartitionResolver.unreachable(cluster);
    Set<Address> uninformed = uninformedMembers(state, unreachable);
    GossipSchedule.Step step =
        schedule.onTick(uninformed.isEmpty() && isSettled(state, unreachable));
    if (step == GossipSchedule.Step.STOP) {
      timers.cancel(Command.TICK);
    } else if (schedule.usesLeader()) {
      tellCluster(InternalClusterAction.LeaderActionsTick$.MODULE$);
      targets
          .onTick(uninformed)
          .forEach(each -> tellCluster(new InternalClusterAction.SendGossipTo(each)));
    } else if (step == GossipSchedule.Step.ROUND) {
      tellCluster(InternalClusterAction.LeaderActionsTick$.MODULE$);
      tellCluster(InternalClusterAction.GossipTick$.MODULE$);
    } else {
      tellCluster(InternalClusterAction.GossipSpeedupTick$.MODULE$);
    }
    if (step == GossipSchedule.Step.ROUND && nodes.hasMemberWithoutProfile()) {
      replicator.tell(replicatorTick, ActorRef.noSender());
      replicator.tell(Replicator.flushChanges(), ActorRef.noSender());
    }
  }

  private void tellCluster(Object tick) {
    cluster.clusterCore().tell(tick, ActorRef.noSender());
  }

  /** Returns the reachable members that this node has to inform of the latest change. */
  private Set<Address> uninformedMembers(CurrentClusterState state, Set<Member> unreachable) {
    Address leader = state.getLeader();
    boolean onlyLeader = schedule.usesLeader() && !cluster.selfAddress().equals(leader);
    var uninformed = new HashSet<Address>();
    for (Member each : state.getMembers()) {
      Address address = each.address();
      if ((!onlyLeader || address.equals(leader))
          && !state.seenBy().contains(address)
          && !unreachable.contains(each)) {
        uninformed.add(address);
      }
    }
    return uninformed;
  }

  /**
   * Tests if the leader has nothing to do, or can do nothing because a member that is not down is
   * unreachable. The node's own directory tells whether the receptionist has listed all executors.
   */
  private boolean isSettled(CurrentClusterState state, Set<Member> unreachable) {
    boolean allUp = !state.members().isEmpty();
    for (Member each : state.getMembers()) {
      allUp &= each.status().equals(MemberStatus.up());
    }
    return (allUp || unreachable.stream().anyMatch(GossipPacer::blocksLeader))
        && !(nodes.hasMemberWithoutProfile()
            && nodes.nodes().stream().anyMatch(each -> each.state() == NodeState.JOINING));
  }

  private static boolean blocksLeader(Member unreachable) {
    MemberStatus status = unreachable.status();
    return !status.equals(MemberStatus.down()) && !status.equals(MemberStatus.exiting());
  }
}

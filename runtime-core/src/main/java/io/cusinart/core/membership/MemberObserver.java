package io.cusinart.core.membership;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.serialization.LocalMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Subscribe;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Updates the {@link NodeManager} from the membership events of Pekko Cluster.
 *
 * <p>Members that are up may receive tasks; leaving and exiting members are draining; unreachable
 * members are suspected until they are reachable again; down is final for an incarnation, and
 * removed members are forgotten. Pekko Cluster has no state for a member that still finishes its
 * tasks, so a draining node publishes that itself as a fact.
 */
public final class MemberObserver extends AbstractMatchingBehavior<MemberObserver.Command> {

  public sealed interface Command {}

  private record MembershipEvent(ClusterDomainEvent event) implements Command, LocalMessage {}

  /** The name of this actor. */
  public static final String NAME = "member-observer";

  private final Cluster cluster;
  private final NodeManager nodes;
  private final Map<Long, Member> members = new HashMap<>();
  private Reachability reachability = Reachability.empty();

  /**
   * Creates the observer, which first receives the current membership. It restarts immediately and
   * without limit, and subscribes again each time.
   */
  public static Behavior<Command> create(NodeManager nodes) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context -> new MemberObserver(context, nodes)))
        .onFailure(SupervisorStrategy.restart());
  }

  private MemberObserver(ActorContext<Command> context, NodeManager nodes) {
    super(context);
    this.nodes = nodes;
    this.cluster = Cluster.get(context.getSystem());
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(ClusterDomainEvent.class, MembershipEvent::new),
                ClusterDomainEvent.class));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    return switch (command) {
      case MembershipEvent(ClusterDomainEvent event) -> onMembershipEvent(event);
    };
  }

  private Behavior<Command> onMembershipEvent(ClusterDomainEvent event) {
    switch (event) {
      case ClusterEvent.MemberRemoved removed -> {
        members.remove(incarnation(removed.member()));
        nodes.forget(incarnation(removed.member()));
      }
      // The events after this one report all members as removed, although only this node is.
      case ClusterEvent.ClusterShuttingDown$ _ -> nodes.markLeaving();
      case ClusterEvent.MemberEvent changed -> onChanged(changed.member());
      case ClusterEvent.ReachabilityChanged changed -> {
        reachability = changed.reachability();
        updateSuspicions();
      }
      // The trait is not sealed, and events about leader, roles and convergence are not needed
      // here.
      default -> getContext().getLog().debug("Ignored [{}]", event);
    }
    return this;
  }

  /**
   * Suspects the members that this node or a worker cannot reach. Reports of other clients are
   * ignored, so that a client's bad network does not take workers out of service. Two other members
   * that report each other are both running, so only the link between them is bad.
   */
  private void updateSuspicions() {
    UniqueAddress self = cluster.selfMember().uniqueAddress();
    var unreachable = new HashSet<Long>();
    for (Reachability.Record report : CollectionConverters.asJava(reachability.records())) {
      UniqueAddress observer = report.observer();
      UniqueAddress subject = report.subject();
      boolean counts =
          observer.equals(self)
              || (isLiveWorker(observer) && reachability.isReachable(subject, observer));
      if (counts && !subject.equals(self) && !reachability.isReachable(observer, subject)) {
        unreachable.add(subject.longUid());
      }
    }
    nodes.suspectOnly(unreachable, Suspicion.UNREACHABLE);
  }

  private boolean isLiveWorker(UniqueAddress address) {
    Member member = members.get(address.longUid());
    return member != null && member.hasRole(MemberRoles.WORKER) && state(member) != NodeState.DOWN;
  }

  /**
   * Registers the member. Two incarnations cannot listen on one address, so an older one at the
   * address of this member is dead and is marked down immediately.
   */
  private void onChanged(Member member) {
    NodeInfo node = describe(member);
    nodes.register(
        ProtocolPolicy.asListed(node, member.getRoles()),
        actorsOf(member.address()),
        member.getRoles());
    members.put(node.incarnation(), member);
    updateSuspicions();
    for (Member other : cluster.state().getMembers()) {
      if (succeeds(member, other)) {
        getContext()
            .getLog()
            .info(
                "Node [{}] is dead: incarnation [{}] listens on its address [{}]",
                Long.toHexString(incarnation(other)),
                Long.toHexString(node.incarnation()),
                node.address());
        cluster.manager().tell(new Down(other.address()));
      }
    }
  }

  /**
   * Tests if {@code member} is a newer incarnation at the address of {@code other}. Returns false
   * for two descriptions of the same incarnation.
   */
  static boolean succeeds(Member member, Member other) {
    NodeInfo node = describe(member);
    NodeInfo older = describe(other);
    return older.incarnation() != node.incarnation()
        && older.address().equals(node.address())
        && older.state() != NodeState.DOWN
        && node.state() != NodeState.DOWN
        && other.isOlderThan(member);
  }

  /** Returns the prefix of the actor paths of a system. */
  private static String actorsOf(Address system) {
    return system + "/user/";
  }

  /** Tests if this node is the leader for membership changes. */
  public static boolean leads(Cluster cluster) {
    return cluster.selfMember().address().equals(cluster.state().getLeader());
  }

  /** Returns {@code HOST:PORT} of the leader for membership changes, or an empty string. */
  public static String leader(Cluster cluster) {
    Address leader = cluster.state().getLeader();
    for (Member member : cluster.state().getMembers()) {
      if (member.address().equals(leader)) {
        return describe(member).address();
      }
    }
    return "";
  }

  /** Returns a function that marks an incarnation as down if it is still a member. Thread-safe. */
  public static LongConsumer downing(Cluster cluster) {
    return incarnation ->
        cluster
            .state()
            .getMembers()
            .forEach(member -> {
              if (incarnation(member) == incarnation) {
                cluster.manager().tell(new Down(member.address()));
              }
            });
  }

  /** Converts a member of Pekko Cluster. */
  public static NodeInfo describe(Member member) {
    Address address = member.address();
    int port = MemberRoles.port(member.getRoles(), address.getPort().orElse(0));
    String hostPort = address.getHost().orElse("?") + ":" + port;
    return new NodeInfo(
        MemberRoles.name(member.getRoles(), "unnamed-" + Long.toHexString(incarnation(member))),
        incarnation(member),
        hostPort,
        MemberRoles.labels(member.getRoles()),
        MemberRoles.worker(member.getRoles()),
        state(member));
  }

  private static long incarnation(Member member) {
    return member.uniqueAddress().longUid();
  }

  private static NodeState state(Member member) {
    return switch (member.status().toString()) {
      case "Up", "PreparingForShutdown" -> NodeState.UP;
      case "Joining", "WeaklyUp" -> NodeState.JOINING;
      case "Leaving", "Exiting", "ReadyForShutdown" -> NodeState.DRAINING;
      default -> NodeState.DOWN;
    };
  }
}

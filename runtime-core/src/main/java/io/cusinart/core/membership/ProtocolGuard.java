package io.cusinart.core.membership;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.ProtocolPolicy.Peer;
import io.cusinart.core.serialization.LocalMessage;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that applies the {@link ProtocolPolicy}. It first decides whether this node may stay in
 * the cluster that it has joined. Only then does it remove other members, so that a node in the
 * wrong cluster harms nobody there.
 */
public final class ProtocolGuard extends AbstractMatchingBehavior<ProtocolGuard.Command> {

  /** The name of this actor. */
  public static final String NAME = "protocol-guard";

  private static final Logger LOG = LoggerFactory.getLogger(ProtocolGuard.class);

  /** A removed node joins again and again, and is reported once in this time. */
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  private static final Comparator<Member> BY_ARRIVAL =
      Comparator.comparingInt(Member::upNumber).thenComparing(Member.ordering());

  /** The messages of this actor. */
  public sealed interface Command {}

  private record Changed(MemberEvent event) implements Command, LocalMessage {}

  private record Snapshot(CurrentClusterState state) implements Command, LocalMessage {}

  /** Receives the decisions, on the actor's thread. */
  public interface Listener {
    /** Called at most once, when this node is up and may stay. */
    void onAdmitted();

    /** Called instead of {@link #onAdmitted}. The node must leave the cluster. */
    void onObjection(String reason);

    /** Called when this worker has refused another member. */
    void onRefused(NodeId member, String reason);
  }

  private final Cluster cluster;
  private final Listener listener;
  private final ActorRef<CurrentClusterState> snapshots;
  private final Map<NodeId, Long> reportedNanos = new HashMap<>();
  private boolean awaitsSnapshot;
  private Optional<Peer> admitted = Optional.empty();

  /** Creates the guard. It keeps its state after a failure, because an admission is final. */
  public static Behavior<Command> create(Listener listener) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context -> new ProtocolGuard(context, listener)))
        .onFailure(SupervisorStrategy.resume());
  }

  private ProtocolGuard(ActorContext<Command> context, Listener listener) {
    super(context);
    this.listener = listener;
    this.cluster = Cluster.get(context.getSystem());
    this.snapshots = context.messageAdapter(CurrentClusterState.class, Snapshot::new);
    cluster.subscribe(
        Adapter.toClassic(context.messageAdapter(MemberEvent.class, Changed::new)),
        ClusterEvent.initialStateAsEvents(),
        MemberEvent.class);
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    return switch (command) {
      case Changed(MemberEvent event) -> onChanged(event);
      case Snapshot(CurrentClusterState state) -> onSnapshot(state);
    };
  }

  private Behavior<Command> onChanged(MemberEvent event) {
    if (admitted.isPresent()) {
      refuseIfTooOld(admitted.get(), event.member());
    } else if (!awaitsSnapshot) {
      // The events, and the state that Pekko builds from them, show a change member by member.
      awaitsSnapshot = true;
      cluster.sendCurrentClusterState(Adapter.toClassic(snapshots));
    }
    return this;
  }

  private Behavior<Command> onSnapshot(CurrentClusterState state) {
    awaitsSnapshot = false;
    List<Member> members =
        StreamSupport.stream(state.getMembers().spliterator(), false).sorted(BY_ARRIVAL).toList();
    int position =
        members.stream().map(Member::uniqueAddress).toList().indexOf(cluster.selfUniqueAddress());
    if (position < 0) {
      return this;
    }
    var self = new Peer(MemberObserver.describe(members.get(position)), ProtocolPolicy.CURRENT);
    Optional<String> objection =
        ProtocolPolicy.findObjection(
            self, members.stream().limit(position).flatMap(each -> peerOf(each).stream()).toList());
    if (objection.isPresent()) {
      listener.onObjection(objection.get());
      return Behaviors.stopped();
    }
    if (self.node().state() == NodeState.UP) {
      admitted = Optional.of(self);
      listener.onAdmitted();
      members.stream().skip(position).forEach(each -> refuseIfTooOld(self, each));
    }
    return this;
  }

  private static Optional<Peer> peerOf(Member member) {
    return Peer.of(MemberObserver.describe(member), member.getRoles());
  }

  /** Also reports a member that another worker has marked as down first. */
  private void refuseIfTooOld(Peer self, Member member) {
    Optional<Peer> peer =
        peerOf(member).filter(_ -> !member.status().equals(MemberStatus.removed()));
    Optional<String> reason = peer.flatMap(each -> ProtocolPolicy.findReasonToRemove(self, each));
    if (reason.isEmpty()) {
      return;
    }
    if (!member.status().equals(MemberStatus.down())) {
      cluster.down(member.address());
    }
    NodeId name = peer.orElseThrow().node().id();
    long nowNanos = System.nanoTime();
    reportedNanos.values().removeIf(each -> nowNanos - each > REPORT_INTERVAL.toNanos());
    if (reportedNanos.putIfAbsent(name, nowNanos) == null) {
      LOG.warn("Node [{}] refuses [{}]: {}", self.node().id(), name, reason.get());
      listener.onRefused(name, reason.get());
    }
  }
}

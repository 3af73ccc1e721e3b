package io.cusinart.core.membership.heartbeats;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.MemberObserver;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.membership.monitoring.Deadlines;
import io.cusinart.core.membership.monitoring.Evidence;
import io.cusinart.core.membership.monitoring.PortState;
import io.cusinart.core.membership.monitoring.SwimDetector;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.StreamManager;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterHeartbeatSender.HeartbeatRsp;

/**
 * The actor that runs the {@link SwimDetector} of this node.
 *
 * <p>A worker publishes its reports in Pekko's gossip, so that all nodes suspect the reported
 * members. A client only suspects them itself: its network says nothing about the cluster, and
 * Pekko admits no new member while any report is published.
 */
public final class HeartbeatMonitor extends AbstractMatchingBehavior<HeartbeatMonitor.Command> {
  /** The name of this actor. */
  public static final String NAME = "heartbeat-monitor";

  /** The messages that this actor accepts. */
  public sealed interface Command extends LocalMessage {}

  private enum Tick implements Command {
    INSTANCE
  }

  private record Answered(long member) implements Command {}

  private record HelperReplied(long helper, long member, boolean reached) implements Command {}

  private record PortProbed(long member, InetSocketAddress address, PortState found)
      implements Command {}

  private record HelpRequested(long member, CompletableFuture<CompletionStage<Boolean>> result)
      implements Command {}

  /** The parts of the node that a monitor uses. */
  public record Collaborators(
      NodeManager nodes,
      StreamManager streams,
      PingProtocol helpers,
      ActorRef<DeathWitness.Command> witness,
      Observations observations) {}

  private final Collaborators collaborators;
  private final ActorRef<Command> self;
  private final boolean worker;
  private final PekkoMembers members;
  private final org.apache.pekko.actor.ActorRef answers;
  private final SwimDetector detector;
  private final IndirectPings indirect;
  private long lastTickNanos = System.nanoTime();

  /**
   * Creates the monitor. It restarts immediately and without limit, which withdraws its reports and
   * resets its deadlines.
   */
  public static Behavior<Command> create(Deadlines deadlines, Collaborators collaborators) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context ->
                Behaviors.withTimers(timers -> {
                  timers.startTimerWithFixedDelay(Tick.INSTANCE, SwimDetector.TICK);
                  return new HeartbeatMonitor(context, deadlines, collaborators);
                })))
        .onFailure(SupervisorStrategy.restart());
  }

  private HeartbeatMonitor(
      ActorContext<Command> context, Deadlines deadlines, Collaborators collaborators) {
    super(context);
    Cluster cluster = Cluster.get(context.getSystem());
    cluster.failureDetector().reset();
    this.collaborators = collaborators;
    this.self = context.getSelf();
    this.worker = cluster.selfMember().hasRole(MemberRoles.WORKER);
    this.members = new PekkoMembers(cluster);
    this.answers =
        Adapter.toClassic(
            context.messageAdapter(
                HeartbeatRsp.class, answer -> new Answered(answer.from().longUid())));
    var effects = new Effects();
    this.detector =
        new SwimDetector(cluster.selfUniqueAddress().longUid(), worker, deadlines, effects);
    this.indirect = new IndirectPings(effects::ping);
    collaborators.helpers().setPinger(this::requestHelp);
  }

  /** Called on an event loop for the request of another node. */
  private CompletionStage<Boolean> requestHelp(long member) {
    var result = new CompletableFuture<CompletionStage<Boolean>>();
    self.tell(new HelpRequested(member, result));
    return result.thenCompose(Function.identity());
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Tick _ -> onTick();
      case Answered(long member) -> {
        detector.onAnswer(member);
        indirect.onAnswer(member);
      }
      case HelperReplied(long helper, long member, boolean reached) ->
          detector.onHelperReply(helper, member, reached);
      case PortProbed probed -> onPortProbed(probed);
      case HelpRequested(long member, var result) ->
          result.complete(
              members.find(member).isPresent()
                  ? indirect.ping(member)
                  : PingProtocol.unavailable());
    }
    return this;
  }

  private void onTick() {
    long nowNanos = System.nanoTime();
    NodeManager nodes = collaborators.nodes();
    Set<Long> suspected = nodes.suspectedFor(Set.of(Suspicion.UNHEALTHY, Suspicion.DISCONNECTED));
    Evidence evidence = detector.onTick(members.view(suspected), nowNanos - lastTickNanos);
    lastTickNanos = nowNanos;
    indirect.onTick(detector.slowdown());

    boolean publishes = worker || evidence.fullMesh();
    members.publish(publishes ? evidence.unreachable() : Set.of());
    nodes.suspectOnly(publishes ? Set.of() : evidence.unreachable(), Suspicion.SILENT);
    nodes.setSlowdown(detector.slowdown());
    collaborators.observations().update(evidence);
  }

  private void onPortProbed(PortProbed probed) {
    detector.onPortProbed(probed.member(), probed.found());
    if (probed.found() == PortState.REFUSES) {
      InetSocketAddress address = probed.address();
      collaborators
          .witness()
          .tell(
              new DeathWitness.ConnectionRefused(
                  probed.member(), address.getAddress().getHostAddress(), address.getPort()));
    }
  }

  /** Sends the detector's messages. A call that fails tells nothing, so it is ignored. */
  private final class Effects implements SwimDetector.Effects {
    @Override
    public void ping(long member) {
      members.ping(member, answers);
    }

    @Override
    public void askHelper(long helper, long member) {
      describe(helper)
          .ifPresent(node -> {
            var _ =
                collaborators
                    .helpers()
                    .ask(PeerId.of(node), member)
                    .thenAccept(reached -> self.tell(new HelperReplied(helper, member, reached)));
          });
    }

    @Override
    public void probePort(long member) {
      describe(member)
          .flatMap(node -> HostPort.parse(node.address()))
          .ifPresent(at -> {
            // Looking up the host may block.
            var _ =
                CompletableFuture.supplyAsync(
                        () -> new InetSocketAddress(at.host(), at.port()),
                        Thread::startVirtualThread)
                    .thenCompose(address -> probe(member, address))
                    .thenAccept(self::tell);
          });
    }

    private CompletionStage<PortProbed> probe(long member, InetSocketAddress address) {
      return collaborators
          .streams()
          .probe(address)
          .thenApply(found -> new PortProbed(member, address, stateOf(found)));
    }

    private static PortState stateOf(StreamManager.Reachability found) {
      return switch (found) {
        case ACCEPTS -> PortState.ACCEPTS;
        case REFUSES -> PortState.REFUSES;
        case SILENT -> PortState.SILENT;
      };
    }

    private Optional<NodeInfo> describe(long member) {
      return members.find(member).map(MemberObserver::describe);
    }
  }
}

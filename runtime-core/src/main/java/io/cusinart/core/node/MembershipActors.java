package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.MemberObserver;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.PartitionResolver;
import io.cusinart.core.membership.QuarantineHandler;
import io.cusinart.core.membership.heartbeats.HeartbeatConfig;
import io.cusinart.core.membership.heartbeats.HeartbeatMonitor;
import io.cusinart.core.membership.heartbeats.Observations;
import io.cusinart.core.membership.heartbeats.PingProtocol;
import io.cusinart.core.membership.monitoring.Deadlines;
import io.cusinart.core.membership.monitoring.Evidence;
import io.cusinart.core.settings.ClusterSettings;
import io.cusinart.core.transport.StreamManager;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.typed.Cluster;

/** Starts the actors that follow the membership, detect failures and remove members. */
final class MembershipActors {
  /** The dispatcher of Pekko's own membership, on which no task or service delays a heartbeat. */
  private static final DispatcherSelector INTERNAL =
      DispatcherSelector.fromConfig("pekko.actor.internal-dispatcher");

  private MembershipActors() {}

  /** Starts the actors as children of the guardian, and returns the witness of refused ports. */
  static ActorRef<DeathWitness.Command> start(
      ActorContext<?> guardian,
      NodeManager nodes,
      StreamManager streams,
      PingProtocol helpers,
      ClusterSettings settings) {
    ActorSystem<?> system = guardian.getSystem();
    Cluster cluster = Cluster.get(system);
    Optional<Deadlines> deadlines =
        HeartbeatConfig.deadlines(system.settings().config(), settings.removeAfter());
    var observations = new Observations(deadlines.isPresent() ? Evidence.NONE : Evidence.FULL_MESH);

    guardian.spawn(MemberObserver.create(nodes), MemberObserver.NAME);
    guardian.spawn(PartitionResolver.create(observations::evidence), PartitionResolver.NAME);
    guardian.spawn(QuarantineHandler.create(), QuarantineHandler.NAME);
    guardian.spawn(GossipPacer.create(nodes), GossipPacer.NAME);
    ActorRef<DeathWitness.Command> witness =
        guardian.spawn(
            DeathWitness.create(
                new DeathWitness.Collaborators(
                    cluster.selfMember().uniqueAddress().longUid(),
                    nodes,
                    streams,
                    node -> actorOf(system, nodes, node, DeathWitness.NAME),
                    MemberObserver.downing(cluster),
                    DeathWitness.REPLY_TIMEOUT)),
            DeathWitness.NAME);
    var parts = new HeartbeatMonitor.Collaborators(nodes, streams, helpers, witness, observations);
    deadlines.ifPresent(each ->
        guardian.spawn(HeartbeatMonitor.create(each, parts), HeartbeatMonitor.NAME, INTERNAL));
    return witness;
  }

  /**
   * Resolves an actor of another node by its path, which consists of the member's address and a
   * fixed name.
   */
  static <T> ActorRef<T> actorOf(
      ActorSystem<?> system, NodeManager nodes, NodeInfo node, String name) {
    return nodes
        .actorsOf(node.incarnation())
        .map(actors -> ActorRefResolver.get(system).<T>resolveActorRef(actors + name))
        .orElseGet(system::deadLetters);
  }
}

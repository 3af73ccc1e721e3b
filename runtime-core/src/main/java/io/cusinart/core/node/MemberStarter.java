package io.cusinart.core.node;

import com.typesafe.config.Config;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.ClusterDiscovery;
import io.cusinart.core.membership.MemberObserver;
import io.cusinart.core.membership.PartitionResolver;
import io.cusinart.core.membership.heartbeats.HeartbeatConfig;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.artery.ArteryAccountCheck;
import io.cusinart.core.transport.artery.ArteryTls;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Creates the actor system of each {@link MemberIncarnation} of a node, and joins it to a cluster.
 * Thread-safe, but only one incarnation may be started at a time.
 */
final class MemberStarter implements IncarnationStarter {

  private final RejoinState state;
  private final NodeSettings settings;
  private final NodeAddress address;
  private final ClusterDiscovery discovery;

  /** The latest actor system, whose termination a bad network can delay. */
  private volatile Optional<ActorSystem<?>> latestSystem = Optional.empty();

  /**
   * Creates the starter for the node's current names.
   *
   * @param leave makes the node leave its cluster and join again; must not block
   */
  MemberStarter(RejoinState state, NodeAddress address, Runnable leave) {
    this.state = state;
    this.settings = state.settings();
    this.address = address;
    this.discovery =
        new ClusterDiscovery(
            settings,
            state.advertised(),
            state.nodes(),
            state.data(),
            new NodeClient(state.streams()),
            leave);
  }

  @Override
  public Incarnation startFirst(Incarnation.StartTimeouts timeouts) {
    return MemberIncarnation.startFirst(this, timeouts);
  }

  @Override
  public Incarnation startNext(Incarnation.StartTimeouts timeouts) {
    address.followMachine(state.streams());
    return MemberIncarnation.start(this, timeouts);
  }

  /** Prepares another attempt of the first start. */
  void prepareRetry() {
    state.prepareNextStart();
    address.followMachine(state.streams());
  }

  NodeSettings settings() {
    return settings;
  }

  /**
   * Creates the actor system and starts the node's actors.
   *
   * @throws RuntimeFailure.Invalid if its port cannot be bound
   * @throws RuntimeFailure.Unavailable if the previous actor system may still hold the port
   */
  ActorSystem<NodeGuardian.Command> createSystem(NodeGuardian.Progress progress) {
    NodeDependencies dependencies = state.dependencies();
    StreamManager streams = state.streams();
    boolean portReleased = unterminatedSystem().isEmpty();
    try {
      Config config =
          HeartbeatConfig.configure(
              PartitionResolver.configure(
                  NodeConfig.of(
                      settings.withHost(address.settings().host()),
                      dependencies.identity(),
                      streams.advertised().getPort())));
      ActorSystem<NodeGuardian.Command> system =
          startSystem(
              NodeGuardian.create(
                  new NodeGuardian.NodeParts(
                      dependencies, state.nodes(), streams, state.diagnostics(), state.leases()),
                  this::onStarted,
                  progress),
              ArteryTls.setup(
                  dependencies.identity(),
                  streams.audit(),
                  dependencies.programs().withRoles(config)));
      state.diagnostics().setPing(() -> NodeGuardian.echo(system));
      latestSystem = Optional.of(system);
      state.portsBound().complete(null);
      return system;
    } catch (org.apache.pekko.remote.RemoteTransportException unbindable) {
      if (!portReleased) {
        throw new RuntimeFailure.Unavailable(
            "its previous actor system has not released its port yet", Duration.ofSeconds(1));
      }
      throw address.explainBindFailure(
          new RuntimeFailure.Invalid(
              "cannot listen on %s:%d: %s; choose another cusinart.transport.actor-port, or 0 for a free one"
                  .formatted(
                      address.settings().bindHost(),
                      settings.kernel().transport().actorPort(),
                      unbindable.getMessage())));
    }
  }

  /** Starts an actor system whose port checks certificates, or else the accounts of its peers. */
  private ActorSystem<NodeGuardian.Command> startSystem(
      Behavior<NodeGuardian.Command> guardian, ActorSystemSetup setup) {
    if (state.dependencies().identity().isPresent()) {
      return ActorSystem.create(guardian, settings.cluster(), setup);
    }
    var check = new ArteryAccountCheck(state.accounts());
    ActorSystem<NodeGuardian.Command> system =
        ActorSystem.create(guardian, settings.cluster(), setup.withSetup(check));
    check.requireInstalled(system::terminate);
    return system;
  }

  private void onStarted(Incarnation.Components components, Cluster cluster) {
    discovery.onStarted(cluster);
    state.onStarted(
        components,
        new RejoinState.Introspection(
            () -> discovery.introduction(cluster),
            () -> MemberObserver.leader(cluster),
            () -> MemberObserver.describe(cluster.selfMember()).state(),
            discovery::withInvitations));
  }

  /**
   * Starts to join the cluster of the seeds, or forms one. Blocks until that is decided; the
   * membership itself follows later.
   */
  void join(ActorSystem<?> system, Duration timeout) {
    discovery.join(Cluster.get(system), timeout, state::setOutsideReason);
  }

  /** Closes the port of the previous actor system, if its termination is stuck. */
  void releasePort() {
    unterminatedSystem().ifPresent(ActorPort::release);
  }

  private Optional<ActorSystem<?>> unterminatedSystem() {
    return latestSystem.filter(each -> !each.whenTerminated().isCompleted());
  }

  boolean isInvited() {
    return discovery.isInvited();
  }

  void onJoined() {
    discovery.onJoined();
  }

  void onRemoved() {
    discovery.onRemoved();
  }

  void close() {
    discovery.close();
  }
}

package io.cusinart.core.node;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.console.ConsoleCommandHandler;
import io.cusinart.core.console.ConsoleServer;
import io.cusinart.core.console.SettingsRequestHandler;
import io.cusinart.core.leases.LeaseService;
import io.cusinart.core.membership.ClusterMembership;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.operator.DrainRequestHandler;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.NodeHandover;
import io.cusinart.core.operator.NodeRequestHandler;
import io.cusinart.core.operator.NodeStatusView;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.plugins.PluginHost;
import io.cusinart.core.plugins.ServiceRegistry;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.submission.scheduling.KeyOwnerRegistry;
import io.cusinart.core.support.NodeVersion;
import io.cusinart.core.support.SharedPorts;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Node services that survive a rejoin: data directory, port, admin endpoint and known nodes.
 * Thread-safe, but only one incarnation may be started at a time.
 */
final class RejoinState {

  private static final Logger LOG = LoggerFactory.getLogger(RejoinState.class);

  private static final String STARTING = "it is starting";

  private final NodeDependencies dependencies;
  private final AllowedAccounts accounts;
  private final NodeManager nodes = new NodeManager();
  private final ClusterMembership membership;
  private final Optional<DataDirectory> data;
  private final StreamManager streams;
  private final OperatorRequestRouter router;
  private final OperatorService operators;
  private final NodeHandover handover;
  private final Optional<LeaseService> leases;
  private final NodeAddress address;
  private final NodeDiagnostics diagnostics;
  private final AtomicReference<Runnable> drain = new AtomicReference<>(() -> {});
  private final AtomicReference<Runnable> leave = new AtomicReference<>(() -> {});
  private final CompletableFuture<Void> portsBound = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile NodeSettings settings;

  /** Called through lambdas, because a method reference would load Pekko even while it is empty. */
  private volatile Optional<MemberStarter> member = Optional.empty();

  private volatile Optional<String> outsideReason = Optional.of(STARTING);
  private volatile long incarnation;

  /**
   * Opens the node's data directory, if it has one, and its port.
   *
   * @throws RuntimeFailure.Invalid if the directory or the port cannot be opened
   */
  RejoinState(NodeSettings settings, NodeDependencies dependencies) {
    this.settings = settings;
    this.dependencies = dependencies;
    this.accounts = AllowedAccounts.of(settings);
    this.address = new NodeAddress(settings, dependencies.identity());
    this.membership =
        new ClusterMembership(
            new PeerId(settings.name(), 0),
            nodes,
            () -> dependencies.live().kernel().cluster().size());
    this.data = openData(settings);
    try {
      this.streams = startStreams();
    } catch (RuntimeException failed) {
      data.ifPresent(DataDirectory::close);
      throw failed;
    }
    // Precedes the join: a thin client that is refused at this port would use a relay instead.
    streams.useMembership(membership, membership::isThin);
    this.router = new OperatorRequestRouter(() -> membership.now().expectedWorkers());
    this.operators = OperatorService.create(streams, router);
    this.handover = new NodeHandover(operators.admin());
    try {
      this.diagnostics =
          new NodeDiagnostics(dependencies, accounts, data, operators, () -> outsideReason());
    } catch (RuntimeException failed) {
      streams.close();
      data.ifPresent(DataDirectory::close);
      throw failed;
    }
    this.leases = createLeaseService();
    router.attachDiagnostics(diagnostics, this::statusWhileOutside);
    data.ifPresent(directory -> directory.members().port(streams.address().getPort()));
  }

  private Optional<LeaseService> createLeaseService() {
    if (!settings.worker() || !settings.kernel().transport().enabled()) {
      return Optional.empty();
    }
    boolean shipping = programs().shipping();
    streams.admit(peer -> peer.mayBeClient(shipping));
    return Optional.of(
        new LeaseService(
            settings.cluster(),
            streams,
            nodes,
            () -> live().kernel().cluster().removeAfter(),
            shipping));
  }

  /** Returns the service for thin clients; empty unless this is a worker with task channels. */
  Optional<LeaseService> leases() {
    return leases;
  }

  private Optional<OperatorReply.Status> statusWhileOutside() {
    if (outsideReason.isEmpty()) {
      return Optional.empty();
    }
    NodeInfo self = describeSelf(incarnation, NodeState.JOINING);
    var line =
        new OperatorReply.NodeLine(
            self, null, diagnostics.healthReports().own().reasons(), NodeVersion.current());
    return Optional.of(
        new OperatorReply.Status(settings.cluster(), settings.name().value(), "", List.of(line)));
  }

  NodeInfo describeSelf(long ofIncarnation, NodeState state) {
    return new NodeInfo(
        settings.name(),
        ofIncarnation,
        advertised().toString(),
        settings.labels(),
        settings.worker(),
        state);
  }

  private static Optional<DataDirectory> openData(NodeSettings settings) {
    String directory = settings.kernel().data().directory();
    return directory.isBlank()
        ? Optional.empty()
        : Optional.of(DataDirectory.open(Path.of(directory), settings.cluster(), settings.name()));
  }

  /**
   * Opens the port. With port 0, the port of the last start is preferred, so that the other nodes
   * find this one again.
   */
  private StreamManager startStreams() {
    int last = data.map(directory -> directory.members().memory().port()).orElse(0);
    if (settings.port() == 0 && last != 0) {
      try {
        return startStreams(last);
      } catch (RuntimeFailure.Invalid taken) {
        LOG.info(
            "Port [{}] of the last start is in use, another one is chosen: [{}]",
            last,
            taken.getMessage());
      }
    }
    return startStreams(settings.port());
  }

  private StreamManager startStreams(int port) {
    try {
      SharedPorts.requireUnshared(settings.bindHost(), port);
      StreamManager started =
          StreamManager.startForNode(settings, port, dependencies.identity(), accounts);
      if (!settings.bind().isEmpty()) {
        started.advertise(settings.host());
      }
      return started;
    } catch (RuntimeFailure.Invalid unbindable) {
      throw address.explainBindFailure(unbindable);
    }
  }

  AllowedAccounts accounts() {
    return accounts;
  }

  HostPort advertised() {
    return new HostPort(address.settings().host(), streams.advertised().getPort());
  }

  /**
   * Returns the starter of incarnations with an actor system. The first call loads Pekko.
   *
   * @throws RuntimeFailure.Invalid if the class path has a Pekko on which a node cannot run
   */
  MemberStarter member() {
    if (member.isEmpty()) {
      ClassPathCheck.requirePekko(RejoinState.class.getClassLoader());
      member = Optional.of(new MemberStarter(this, address, () -> leave.get().run()));
    }
    return member.orElseThrow();
  }

  /** Sets the names that a client has learned from its cluster, before an incarnation starts. */
  void adoptNames(String cluster, NodeId name) {
    if (!cluster.equals(settings.cluster()) || !name.equals(settings.name())) {
      settings = settings.withCluster(cluster).withName(name.value());
      dropMember();
    }
  }

  /** Closes the starter of members, which a thin incarnation does not need. */
  void dropMember() {
    member.ifPresent(each -> each.close());
    member = Optional.empty();
  }

  /** Tests if the node has accepted an invitation and has not joined that cluster yet. */
  boolean isInvited() {
    return member.filter(each -> each.isInvited()).isPresent();
  }

  /** Returns the future that completes when the first actor system has bound its port. */
  CompletableFuture<Void> portsBound() {
    return portsBound;
  }

  NodeDependencies dependencies() {
    return dependencies;
  }

  NodeHandover handover() {
    return handover;
  }

  NodeDiagnostics diagnostics() {
    return diagnostics;
  }

  Optional<DataDirectory> data() {
    return data;
  }

  KeyOwnerRegistry keyOwners() {
    return dependencies.registries().keyOwners();
  }

  ServiceRegistry services() {
    return dependencies.registries().services();
  }

  PluginHost createPluginHost(KernelServices node) {
    return new PluginHost(
        node,
        dependencies.registries().services(),
        dependencies.registries().plugins(),
        dependencies.loader(),
        data.map(DataDirectory::path));
  }

  ProgramServices programs() {
    return dependencies.programs();
  }

  Optional<TlsIdentity> identity() {
    return dependencies.identity();
  }

  StreamManager streams() {
    return streams;
  }

  /**
   * Closes everything that was opened, and waits until the connections have said goodbye.
   * Idempotent.
   */
  void close() {
    member.ifPresent(each -> each.close());
    programs().close();
    diagnostics.close();
    leases.ifPresent(LeaseService::close);
    streams.close();
    data.ifPresent(DataDirectory::close);
    closed.complete(null);
  }

  /** Adds a last step to {@link #close}, or runs it now if the node is closed. */
  void afterClose(Runnable step) {
    var _ = closed.thenRun(step);
  }

  /** Sets the action that drains the node on an operator's request. It must not block. */
  void onDrain(Runnable action) {
    drain.set(action);
  }

  /** Sets the action that leaves the cluster in order to join another one. It must not block. */
  void onLeave(Runnable action) {
    leave.set(action);
  }

  /**
   * Records that the node is a member, and stores the addresses of the other members from now on.
   */
  void onJoined(Incarnation.Components components) {
    incarnation = components.self().incarnation();
    outsideReason = Optional.empty();
    diagnostics.onJoined();
    member.ifPresent(each -> each.onJoined());
  }

  /** Records that the node is no longer a member and is about to rejoin. */
  void onRemoved() {
    member.ifPresent(each -> each.onRemoved());
    setOutsideReason("the other nodes removed it, and it is rejoining");
    detachIncarnation();
  }

  /** Undoes {@link #onStarted} for an incarnation that has ended. */
  void detachIncarnation() {
    router.setIncarnationHandler(_ ->
        OperatorService.refused(
            "node %s is not a member of cluster %s: %s; ask another node, or try again later"
                .formatted(settings.name(), settings.cluster(), outsideReason.orElse(STARTING))));
    diagnostics.detach();
    nodes.removeAll();
  }

  /** Returns the reason why the node is not a member; empty if it is one. */
  Optional<String> outsideReason() {
    return outsideReason;
  }

  void setOutsideReason(String why) {
    if (!outsideReason.equals(Optional.of(why))) {
      outsideReason = Optional.of(why);
      LOG.info("Node [{}] is not a member: [{}]", settings.name(), why);
    }
  }

  /**
   * Prepares the start of another incarnation: counts it in the data directory, and resets the
   * registry, which a failed start has marked as leaving.
   *
   * @throws RuntimeFailure.Unavailable if the node has no valid certificate at present
   */
  void prepareNextStart() {
    member.ifPresent(each -> each.releasePort());
    Optional<Instant> expired = identity().map(TlsIdentity::expires).filter(Instant.now()::isAfter);
    if (expired.isPresent()) {
      String why =
          "its certificate expired at %s; replace it: `cusinart ca issue %s --force`"
              .formatted(expired.get(), identity().orElseThrow().self().name());
      setOutsideReason(why);
      throw new RuntimeFailure.Unavailable(why, Duration.ofSeconds(1));
    }
    nodes.removeAll();
    data.ifPresent(DataDirectory::startedAgain);
  }

  NodeManager nodes() {
    return nodes;
  }

  /** Returns the membership as services see it, which lasts through all incarnations. */
  ClusterMembership membership() {
    return membership;
  }

  /** Returns the registry of commands for services. */
  Admin admin() {
    return operators.admin();
  }

  LiveSettings live() {
    return dependencies.live();
  }

  /**
   * Starts the console at the node port and in the data directory; empty if the node has no such
   * directory. Blocks briefly.
   */
  Optional<ConsoleServer> openConsole() {
    commandHandler().registerWith(admin());
    return dependencies.live().openConsole(commandHandler());
  }

  private ConsoleCommandHandler commandHandler() {
    return dependencies.live().commandHandler(nodes, () -> incarnation, new NodeClient(streams));
  }

  NodeSettings settings() {
    return settings;
  }

  /**
   * The view that an incarnation has of itself and its cluster, for the replies to operators.
   *
   * @param leader supplies the address of the member that leads changes of membership
   * @param handler adds the requests that only this kind of incarnation answers
   */
  record Introspection(
      Supplier<OperatorReply.Introduction> introduction,
      Supplier<String> leader,
      Supplier<NodeState> state,
      UnaryOperator<OperatorService.RequestHandler> handler) {}

  /** Connects a starting incarnation to the node, before other nodes can know it. */
  void onStarted(Incarnation.Components components, Introspection own) {
    membership.startIncarnation(PeerId.of(components.self()));
    var client = new NodeClient(streams);
    var requests =
        new NodeRequestHandler(
            new NodeRequestHandler.NodeContext(
                own.introduction(),
                own.leader(),
                components.nodes(),
                new NodeStatusView(
                    components.views(), diagnostics.healthReports(), components.refreshLoads()),
                components.engine(),
                components.pools(),
                dependencies.loader(),
                client));
    var draining =
        new DrainRequestHandler(
            new DrainRequestHandler.DrainContext(
                components.self(),
                nodes,
                components.engine(),
                components.pools(),
                dependencies.live()::kernel,
                () -> drain.get().run()),
            handover,
            requests);
    diagnostics.attach(own.state(), components.pools(), components.nodes());
    router.setIncarnationHandler(
        new SettingsRequestHandler(commandHandler(), own.handler().apply(draining)));
  }
}

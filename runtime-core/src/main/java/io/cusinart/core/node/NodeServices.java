package io.cusinart.core.node;

import com.typesafe.config.Config;
import io.cusinart.api.KeyOwners;
import io.cusinart.api.NodeState;
import io.cusinart.core.console.Configurators;
import io.cusinart.core.events.EventDetails;
import io.cusinart.core.execution.AttemptScoped;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.health.HealthCheck;
import io.cusinart.core.health.HealthRules;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.membership.seeds.AddressProbe;
import io.cusinart.core.node.memory.MemoryMonitor;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.node.restarts.RestartService;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.peers.NodePeers;
import io.cusinart.core.plugins.PluginHost;
import io.cusinart.core.plugins.ServiceRegistry;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Handover;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MemoryBudget;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.services.Storage;
import io.cusinart.core.storage.ServiceStorages;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.TlsIdentity;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.typed.ActorSystem;

/** The services of a node, which last through all its incarnations. Thread-safe. */
public final class NodeServices implements KernelServices, ActorAccess {

  private final RejoinState rejoinState;
  private final Supplier<Incarnation> current;
  private final NodeShutdown shutdown;
  private final IncarnationListeners incarnations;
  private final NodeScheduler scheduler = new NodeScheduler(this::clockSkew);
  private final NodeMemory memory;
  private final NodePeers peers;
  private final ServiceStorages storages;
  private final FoundingGuard founding;
  private final PluginHost plugins;
  private final CompletionStage<Void> ended;
  private final Map<String, InetSocketAddress> addresses = new ConcurrentSkipListMap<>();
  private volatile boolean clusterClosing;

  NodeServices(
      RejoinState rejoinState,
      Supplier<Incarnation> current,
      NodeShutdown shutdown,
      IncarnationListeners incarnations,
      CompletionStage<Void> ended) {
    this.ended = ended;
    this.rejoinState = rejoinState;
    this.current = current;
    this.shutdown = shutdown;
    this.incarnations = incarnations;
    this.peers = new NodePeers(rejoinState.streams(), rejoinState.membership(), scheduler);
    rejoinState.diagnostics().registerProtocols(peers);
    rejoinState.leases().ifPresent(each -> each.register(peers));
    peers.startClosingUnused();
    this.storages = new ServiceStorages(rejoinState.data(), metrics());
    this.memory = new NodeMemory(this, rejoinState.data().isPresent());
    this.founding =
        new FoundingGuard(
            rejoinState.settings(),
            membership().now().self(),
            new NodeClient(rejoinState.streams()),
            scheduler);
    var _ = addHealthCheck(ServiceStorages.HEALTH_CHECK, storages::findIssue);
    scheduler.onOutOfMemory(rejoinState.diagnostics().watchdog()::onServiceError);
    MembershipMetrics.register(metrics(), membership());
    rejoinState.identity().ifPresent(this::reloadLater);
    this.plugins = rejoinState.createPluginHost(this);
    shutdown.beforeServices(plugins::stop);
    ServiceRegistry registry = rejoinState.services();
    registry.provideBuiltIn(KernelServices.class, this);
    registry.provideBuiltIn(Configurators.class, rejoinState.live().configurators());
    registry.provideBuiltIn(NodeControl.class, control());
    identityOfServices().ifPresent(each -> registry.provideBuiltIn(TlsIdentity.class, each));
    registry.provideBuiltIn(AllowedAccounts.class, rejoinState.accounts());
    registry.provideBuiltIn(NodeMemory.class, memory);
    registry.provideBuiltIn(
        AddressProbe.class, new NetworkProbe(rejoinState.settings(), rejoinState.streams()));
    if (rejoinState.settings().worker()) {
      var worker = new RunningWorker(rejoinState, current, addresses.keySet());
      registry.provideBuiltIn(RestartService.class, new RestartService(this, worker));
    }
    MemoryMonitor.start(this);
  }

  /** Starts the plugins of the node. Blocks. */
  public void startPlugins() {
    plugins.start(rejoinState.settings().worker());
  }

  /** Throws if the settings name a service that does not exist. Starts nothing. */
  void checkPlugins() {
    plugins.checkEnabled(rejoinState.settings().worker());
  }

  /** Provides the object by which the program holds this node. Its plugins must start next. */
  public <T> void provideNode(Class<T> type, T node) {
    rejoinState.services().provideBuiltIn(type, node);
    delayReadiness(plugins.whenStarted());
  }

  NodeDiagnostics diagnostics() {
    return rejoinState.diagnostics();
  }

  @Override
  public void delayReadiness(CompletionStage<?> step) {
    diagnostics().delayReadiness(step);
  }

  @Override
  public void delayTasks(CompletionStage<?> step) {
    rejoinState.services().progress().extendBy(step);
  }

  @Override
  public Registration delayLeaving(BooleanSupplier needed) {
    return shutdown.delayLeaving(needed)::run;
  }

  /** Records that all nodes of the cluster are about to be closed. */
  public void onClusterClosing() {
    clusterClosing = true;
  }

  @Override
  public boolean isClusterClosing() {
    return clusterClosing;
  }

  /** Reloads the TLS certificate and key at intervals, if their files have changed. */
  private void reloadLater(TlsIdentity identity) {
    var _ =
        scheduler.after(
            rejoinState.live().kernel().tls().reloadInterval(),
            () -> {
              try {
                boolean _ = identity.refresh();
              } finally {
                reloadLater(identity);
              }
            });
  }

  @Override
  public Membership membership() {
    return rejoinState.membership();
  }

  @Override
  public Peers peers() {
    return peers;
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public Optional<Storage> storage(String service) {
    return storages.of(service);
  }

  @Override
  public Admin admin() {
    return rejoinState.admin();
  }

  @Override
  public Metrics metrics() {
    return rejoinState.diagnostics().metrics();
  }

  @Override
  public MemoryBudget memory() {
    return memory.budget();
  }

  @Override
  public ObjectCodec objects() {
    CallingBody body = BodyThreads.caller();
    TaskScope.Build build = body == null ? null : body.build();
    return build == null
        ? new UserObjects(rejoinState.programs().codec(), false)
        : new UserObjects(build.codecs().values(), true);
  }

  /** Returns the types that services provide, or will provide once they have started. */
  Set<Class<?>> serviceTypes() {
    return plugins.serviceTypes();
  }

  Optional<PeerIdentity> identityOf(String protocol, PeerId peer) {
    return peers.identityOf(protocol, peer);
  }

  @Override
  public Optional<SSLEngine> newServerTls() {
    return identityOfServices().map(TlsIdentity::serverEngine);
  }

  /** The clients of services, such as browsers, do not have the owner's private certificate. */
  private Optional<TlsIdentity> identityOfServices() {
    return rejoinState.identity().filter(each -> !each.self().isOfOwner());
  }

  @Override
  public Registration addHealthCheck(String name, Supplier<Optional<HealthIssue>> check) {
    var added =
        new HealthCheck(
            name,
            "the check [%s] does not end; take a thread dump".formatted(name),
            _ -> CompletableFuture.supplyAsync(check, task -> Thread.ofVirtual().start(task)));
    return rejoinState.diagnostics().addCheck(added)::run;
  }

  @Override
  public Registration addKeyOwners(KeyOwners owners) {
    return rejoinState.keyOwners().add(owners)::run;
  }

  @Override
  public Registration addKeyOwners(String service, KeyOwners owners) {
    return rejoinState.keyOwners().add(service, owners)::run;
  }

  @Override
  public <T> Registration provide(Class<T> type, T service) {
    if (service instanceof AttemptScoped scoped) {
      shutdown.watch(scoped);
    }
    return rejoinState.services().provide(type, service);
  }

  /** Gives up what the program has left unfinished, and describes the loss once. */
  public Optional<String> abandonUnfinished() {
    return shutdown.abandonUnfinished();
  }

  @Override
  public <T> Optional<T> findService(Class<T> type) {
    return rejoinState.services().find(type);
  }

  @Override
  public <T> T service(Class<T> type) {
    return rejoinState.services().require(type);
  }

  @Override
  public Config config() {
    return plugins.config();
  }

  @Override
  public void recordEvent(String kind, String text) {
    String name = rejoinState.settings().name().value();
    rejoinState.diagnostics().recordEvent(new EventDetails(kind, name, text));
  }

  @Override
  public void publishAddress(String service, InetSocketAddress address) {
    addresses.put(service, address);
  }

  /** Returns the addresses that services have published, by name in alphabetical order. */
  public Map<String, InetSocketAddress> addresses() {
    return Collections.unmodifiableMap(addresses);
  }

  @Override
  public CompletionStage<Void> whenEnded() {
    return ended;
  }

  @Override
  public Registration beforeLeaving(Runnable action) {
    return shutdown.beforeLeaving(action)::run;
  }

  void closeFirst(WorkerSupport programs) {
    shutdown.closeFirst(programs);
  }

  @Override
  public Registration beforeRemoval(Handover handover) {
    return rejoinState.handover().add(handover);
  }

  @Override
  public Optional<String> findFoundingObstacle() {
    return founding.findObstacle(membership().now(), rejoinState.isInvited());
  }

  @Override
  public Registration onIncarnation(IncarnationListener listener) {
    return incarnations.add(listener);
  }

  /** Drops the timers and releases the files of services, when the node has ended. */
  void close() {
    plugins.stop();
    scheduler.close();
    storages.close();
  }

  @Override
  public ActorSystem<?> actors() {
    Incarnation incarnation = current.get();
    if (incarnation instanceof MemberIncarnation member) {
      return member.actors();
    }
    throw new IllegalStateException(
        incarnation instanceof AbsentIncarnation
            ? "the node has no actor system before it has joined its cluster; use onIncarnation"
            : "a thin client has no actor system; set %s = true"
                .formatted(JoinSettings.CLIENT_JOIN));
  }

  @Override
  public boolean hasActors() {
    return current.get() instanceof MemberIncarnation;
  }

  /** Returns the operations that self-healing needs. */
  public NodeControl control() {
    return new RunningNodeControl(rejoinState, current, shutdown);
  }

  /** Returns the protocol of the health checks. */
  HealthProtocol healthProtocol() {
    return rejoinState.diagnostics().healthProtocol();
  }

  /** Returns the manager of the streams to and from other nodes. For tests. */
  public StreamManager streams() {
    return rejoinState.streams();
  }

  @Override
  public long leastWorkerHeapBytes() {
    return current.get().components().views().view().nodes().stream()
        .filter(each -> each.info().worker() && each.info().state() != NodeState.DOWN)
        .flatMap(each -> each.load().stream())
        .mapToLong(LoadReport::heapMaxBytes)
        .filter(each -> each > 0)
        .reduce(Runtime.getRuntime().maxMemory(), Math::min);
  }

  /** Returns the skew of this node's clock, see {@link Scheduler#clockSkew}. */
  private Optional<Duration> clockSkew(Duration limit) {
    return HealthRules.skewOfMost(
            diagnostics().healthReports().others().skewsMillis(), limit.toMillis())
        .map(Duration::ofMillis);
  }
}

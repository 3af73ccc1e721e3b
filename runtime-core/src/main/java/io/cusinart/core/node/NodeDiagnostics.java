package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.events.EventDetails;
import io.cusinart.core.events.EventLog;
import io.cusinart.core.events.HealthIssueDiff;
import io.cusinart.core.events.MembershipDiff;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.health.HealthCheck;
import io.cusinart.core.health.HealthCheckRunner;
import io.cusinart.core.health.HealthReports;
import io.cusinart.core.health.PeerHealthReports;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.membership.heartbeats.PingProtocol;
import io.cusinart.core.operator.EventsRequestHandler;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.operator.probes.HealthServer;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Peers;
import io.cusinart.core.settings.HttpSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.support.heap.CollectionPauses;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's diagnostics: health checks, events and the pages for probes. One instance serves all
 * incarnations of a node, and also the time without an actor system. Thread-safe.
 */
final class NodeDiagnostics implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(NodeDiagnostics.class);
  private static final Duration LONG_PAUSE = Duration.ofSeconds(1);

  /** A client watches for pauses from this age on, which lets short programs start faster. */
  private static final Duration CLIENT_PAUSES_DELAY = Duration.ofSeconds(5);

  private final String node;
  private final boolean client;
  private final NodeWatchdog watchdog;
  private final NodeHealthChecks checks;
  private final HealthCheckRunner runner;
  private final HealthReports healthReports;
  private final HealthProtocol healthProtocol = new HealthProtocol();
  private final PingProtocol pingProtocol = new PingProtocol();
  private final EventLog events;

  /** Completes when pauses are to be watched; is cancelled if the node closes before. */
  private final CompletableFuture<Boolean> pausesDue = new CompletableFuture<>();

  private final CompletableFuture<CollectionPauses> pauses;
  private final Optional<HealthServer> probeServer;
  private final NodeMetrics metrics;
  private final MembershipDiff membershipDiff = new MembershipDiff();
  private final AtomicReference<NodeDirectory.Listening> nodeListener =
      new AtomicReference<>(() -> {});
  private volatile boolean servicesStarted;
  private final AtomicInteger startSteps = new AtomicInteger();

  /**
   * Starts the health checks and the server for probes.
   *
   * @param outsideReason supplies the reason why the node is not a member; empty if it is one
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the port for probes cannot be bound
   */
  NodeDiagnostics(
      NodeDependencies dependencies,
      AllowedAccounts accounts,
      Optional<DataDirectory> data,
      OperatorService operators,
      Supplier<Optional<String>> outsideReason) {
    LiveSettings live = dependencies.live();
    InstantSource clock = InstantSource.system();
    NodeSettings settings = live.now();
    this.node = settings.name().value();
    this.watchdog = new NodeWatchdog(node);
    String logId = Long.toHexString(ThreadLocalRandom.current().nextLong());
    this.events =
        data.isPresent()
            ? EventLog.open(logId, clock, node, data.get().path())
            : new EventLog(logId, clock);
    this.checks = new NodeHealthChecks(clock, outsideReason);
    var others = new PeerHealthReports();
    this.runner =
        HealthCheckRunner.start(
            () -> live.kernel().health().conditions(),
            checks.createChecks(data, dependencies.identity(), others, operators::utilization));
    this.client = !settings.worker();
    if (client) {
      var _ = runner.add(checks.workers());
    }
    this.healthReports = new HealthReports(runner::reasons, others, clock);
    runner.onChange((before, after) -> events.add(HealthIssueDiff.between(node, before, after)));
    runner.onChange(new HealthIssueLogger(node, LOG, System::nanoTime));
    live.configurators().onChange(this::recordSettingChange);
    try {
      this.probeServer = startProbeServer(settings.kernel().health().http(), accounts);
    } catch (RuntimeException failed) {
      runner.close();
      events.close();
      throw failed;
    }
    this.metrics =
        new NodeMetrics(
            probeServer.map(HealthServer::metrics).orElse(Metrics.NONE),
            dependencies.registries().metrics());
    this.pauses = watchPauses();
    var _ =
        metrics()
            .gauge(
                "cusinart_ready", "1 if the node is ready, else 0", this::readiness, "name", node);
  }

  private CompletableFuture<CollectionPauses> watchPauses() {
    if (client) {
      var _ = pausesDue.completeOnTimeout(true, CLIENT_PAUSES_DELAY.toSeconds(), TimeUnit.SECONDS);
    } else {
      pausesDue.complete(true);
    }
    return pausesDue.thenApply(_ -> CollectionPauses.watch(LONG_PAUSE, this::recordPause));
  }

  private double readiness() {
    return probeIssues().stream().anyMatch(HealthIssue::blocking) ? 0 : 1;
  }

  /** Returns the issues that the probes report. */
  List<HealthIssue> probeIssues() {
    boolean started = servicesStarted && startSteps.get() == 0 && runner.hasAllResults();
    var issues = new ArrayList<>(runner.reasons());
    watchdog
        .failure()
        .ifPresent(why -> issues.addFirst(HealthIssue.blocks(HealthServer.FATAL_CHECK, why)));
    if (!started && issues.stream().noneMatch(HealthIssue::blocking)) {
      issues.addFirst(PeerHealthReports.STARTING);
    }
    return issues;
  }

  /** Records that the program has started its services, and added their health checks. */
  void onServicesStarted() {
    servicesStarted = true;
  }

  /** Keeps the node from being ready until a step of its start has ended in any way. */
  void delayReadiness(CompletionStage<?> step) {
    startSteps.incrementAndGet();
    var _ = step.whenComplete((_, _) -> startSteps.decrementAndGet());
  }

  NodeWatchdog watchdog() {
    return watchdog;
  }

  /** Returns the node's metrics, which go to its server for probes and to the application. */
  Metrics metrics() {
    return metrics.registry();
  }

  private Optional<HealthServer> startProbeServer(HttpSettings settings, AllowedAccounts accounts) {
    if (!settings.enabled()) {
      return Optional.empty();
    }
    HealthServer server = HealthServer.start(settings, accounts, this::probeIssues);
    LOG.info("Health probes are served at [http:/{}/ready]", server.address());
    return Optional.of(server);
  }

  void recordEvent(EventDetails event) {
    events.add(List.of(event));
  }

  private void recordPause(CollectionPauses.Pause pause) {
    LOG.warn("Long pause of node [{}]: {}", node, pause.describe());
    recordEvent(new EventDetails("gc-pause", node, pause.describe()));
  }

  private void recordSettingChange(String who, String name, String before, String after) {
    events.add(
        List.of(
            new EventDetails(
                "setting", node, "%s set %s: %s -> %s".formatted(who, name, before, after))));
  }

  /** Returns the address of the server for probes; empty if it is off. */
  Optional<InetSocketAddress> probes() {
    return probeServer.map(HealthServer::address);
  }

  /** Adds a health check. The returned action removes it. */
  Runnable addCheck(HealthCheck check) {
    return runner.add(check);
  }

  /** Returns the reports for health checks, whose callers must learn that services still start. */
  HealthReports readinessReports() {
    return new HealthReports(this::probeIssues, healthReports.others(), healthReports.clock());
  }

  /** Returns this node's health reports and those of its peers. */
  HealthReports healthReports() {
    return healthReports;
  }

  HealthProtocol healthProtocol() {
    return healthProtocol;
  }

  PingProtocol pingProtocol() {
    return pingProtocol;
  }

  /** Registers the protocols by which nodes check each other. */
  void registerProtocols(Peers peers) {
    healthProtocol.register(peers);
    pingProtocol.register(peers);
  }

  /** Sets the action that pings the current actor system. */
  void setPing(Supplier<CompletionStage<Void>> ping) {
    checks.setPing(ping);
  }

  /** Attaches the diagnostics to a new incarnation. */
  void attach(Supplier<NodeState> state, Optional<WorkerPools> pools, NodeManager nodes) {
    checks.attach(state, pools);
    nodeListener.getAndSet(nodes.onChange(list -> recordMembership(list, nodes))).close();
  }

  private void recordMembership(List<NodeInfo> list, NodeManager nodes) {
    if (nodes.isCurrent()) {
      if (client && checks.updateWorkers(list)) {
        runner.runSoon();
      }
      synchronized (membershipDiff) {
        events.add(
            membershipDiff.update(
                list, incarnation -> describeSuspicions(nodes.suspicionsOf(incarnation))),
            membershipDiff::isClient);
      }
    }
  }

  private static String describeSuspicions(Set<Suspicion> suspicions) {
    return suspicions.stream()
        .sorted()
        .map(each -> each.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }

  /**
   * Detaches the diagnostics from an incarnation that has ended, and forgets its view of the
   * cluster.
   */
  void detach() {
    checks.detach();
    nodeListener.getAndSet(() -> {}).close();
    synchronized (membershipDiff) {
      membershipDiff.forgetAll();
    }
    runner.runSoon();
  }

  /** Runs the checks immediately, so that {@code /ready} follows the membership without delay. */
  void onJoined() {
    runner.runSoon();
  }

  /** Reports from now on that the node drains. */
  void startDraining() {
    checks.startDraining();
    runner.runSoon();
  }

  /** Returns a handler that answers requests for events and passes all others to {@code next}. */
  OperatorService.RequestHandler withEventRequests(OperatorService.RequestHandler next) {
    return new EventsRequestHandler(node, events, next);
  }

  @Override
  public void close() {
    pausesDue.cancel(/* mayInterruptIfRunning= */ false);
    var _ = pauses.thenAccept(CollectionPauses::close);
    metrics.close();
    probeServer.ifPresent(HealthServer::close);
    runner.close();
    events.close();
  }
}

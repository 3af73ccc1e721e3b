package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.HealthMonitor;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.health.MetricsCollector;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.OutstandingWork;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.fallback.ChannelsOnly;
import io.cusinart.core.submission.fallback.ExecutorFallback;
import io.cusinart.core.submission.fallback.ExecutorRef;
import io.cusinart.core.submission.routing.SubmitterActor;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.support.mailbox.Dispatcher;
import io.cusinart.core.support.mailbox.Mailbox;
import io.cusinart.core.support.mailbox.ThreadPoolDispatcher;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The components with which an incarnation submits tasks: the engine, the cluster view, the routes
 * to the executors and the health checks. Members and thin clients differ only in their {@link
 * Environment}. Thread-safe.
 */
final class SubmissionPath {

  /** The longest time for which a request for the status waits for the reports of the workers. */
  private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The services that depend on the kind of the incarnation.
   *
   * @param askLoad sends a health check as an actor message; empty without an actor system
   * @param answersCalls tests whether a worker accepts health checks as calls
   * @param publishFact publishes facts that other submitters need too
   */
  record Environment(
      Dispatcher dispatcher,
      ExecutorFallback fallback,
      Optional<Consumer<NodeInfo>> askLoad,
      Predicate<NodeInfo> answersCalls,
      Optional<WorkerPools> pools,
      Consumer<Fact> publishFact) {}

  private final NodeDependencies dependencies;
  private final KernelSettings kernel;
  private final NodeManager nodes;
  private final NodeDiagnostics diagnostics;
  private final Mailbox<SubmitterActor.Command> submitter;
  private final Mailbox<HealthMonitor.Command> monitor;
  private final Incarnation.Components components;
  private final List<Runnable> cleanups = new ArrayList<>();

  /**
   * Starts the components of a thin client, on threads of their own.
   *
   * @param onFatalError receives an error after which the incarnation can no longer work
   */
  static SubmissionPath startThin(
      RejoinState state, NodeInfo self, Consumer<Fact> publishFact, Consumer<Error> onFatalError) {
    var dispatcher = new ThreadPoolDispatcher("cusinart-submitter", onFatalError);
    var environment =
        new Environment(
            dispatcher,
            new ChannelsOnly(self.incarnation()),
            Optional.empty(),
            _ -> true,
            Optional.empty(),
            publishFact);
    var path =
        new SubmissionPath(
            state.dependencies(),
            state.nodes(),
            state.streams(),
            state.diagnostics(),
            self,
            environment);
    path.cleanups.add(dispatcher::close);
    return path;
  }

  /** Starts the components. */
  SubmissionPath(
      NodeDependencies dependencies,
      NodeManager nodes,
      StreamManager streams,
      NodeDiagnostics diagnostics,
      NodeInfo self,
      Environment environment) {
    this.dependencies = dependencies;
    this.kernel = dependencies.live().kernel();
    this.nodes = nodes;
    this.diagnostics = diagnostics;
    if (!self.worker()) {
      // A client is started in order to submit tasks.
      nodes.watchList().addAll();
    }
    var outstanding = new OutstandingWork();
    var views = new ClusterViewBuilder(self.id(), outstanding);
    PendingTasks submissions = createPendingTasks(self, outstanding, views);
    ClusterExecutionEngine engine = createEngine(submissions);
    this.submitter = startSubmitter(self, submissions, views, streams, environment);
    this.monitor = startHealthMonitor(self, submitter, views, environment);
    this.components =
        new Incarnation.Components(
            dependencies.live().now(),
            self,
            nodes,
            views,
            engine,
            environment.pools(),
            this::refreshLoads);
  }

  private PendingTasks createPendingTasks(
      NodeInfo self, OutstandingWork outstanding, ClusterViewBuilder views) {
    return new PendingTasks(
        new PendingTasks.Dependencies(
            self.incarnation(),
            kernel.execution(),
            dependencies.scheduler(),
            CostModel.create(kernel.scheduling()),
            outstanding,
            views,
            dependencies.budget(),
            dependencies.stateMachines()),
        diagnostics.metrics(),
        dependencies.registries().services().require(StateSession.class));
  }

  private ClusterExecutionEngine createEngine(PendingTasks submissions) {
    var engine =
        new ClusterExecutionEngine(
            submissions,
            dependencies.scheduler().get(),
            nodes,
            dependencies.programs().submitters(),
            kernel);
    cleanups.add(
        dependencies
            .live()
            .onChange(
                each -> each.execution().submission().hedgeBudget(),
                next -> engine.setHedgeBudget(next.execution().submission().hedgeBudget())));
    return engine;
  }

  private Mailbox<SubmitterActor.Command> startSubmitter(
      NodeInfo self,
      PendingTasks submissions,
      ClusterViewBuilder views,
      StreamManager streams,
      Environment environment) {
    long maxMessageBytes = NodeConfig.profile(dependencies.live().now()).maxMessageBytes();
    return SubmitterActor.start(
        environment.dispatcher(),
        submissions,
        new SubmitterActor.Dependencies(
            self.incarnation(),
            views,
            nodes,
            environment.pools(),
            Optional.of(new SubmitterActor.ChannelParts(streams, maxMessageBytes))
                .filter(_ -> kernel.transport().enabled()),
            environment.fallback(),
            environment.publishFact()));
  }

  private Mailbox<HealthMonitor.Command> startHealthMonitor(
      NodeInfo self,
      Mailbox<SubmitterActor.Command> reports,
      ClusterViewBuilder views,
      Environment environment) {
    MetricsCollector metrics =
        environment.pools().map(WorkerPools::metrics).orElseGet(() -> clientMetrics(self));
    HealthProtocol protocol = diagnostics.healthProtocol();
    Mailbox<HealthMonitor.Command> started =
        HealthMonitor.start(
            environment.dispatcher(),
            () -> dependencies.live().kernel().health(),
            new HealthMonitor.Collaborators(
                nodes,
                metrics,
                environment.askLoad(),
                report -> {
                  long worker = report.incarnation();
                  views.recordRetiring(
                      worker,
                      diagnostics.healthReports().isRetiring(worker, worker == self.incarnation()));
                  reports.tell(new SubmitterActor.LoadArrived(report));
                },
                diagnostics.readinessReports()),
            (worker, timeout) ->
                kernel.transport().enabled() && environment.answersCalls().test(worker)
                    ? checkAndTime(worker, timeout, views)
                    : HealthProtocol.unavailable());
    protocol.setReporter(() -> HealthMonitor.answerCall(started));
    return started;
  }

  private CompletionStage<LoadReport> checkAndTime(
      NodeInfo worker, Duration timeout, ClusterViewBuilder views) {
    long sentNanos = System.nanoTime();
    CompletionStage<LoadReport> reply = diagnostics.healthProtocol().check(worker, timeout);
    var _ =
        reply.thenAccept(
            _ -> views.recordRoundTrip(worker.incarnation(), System.nanoTime() - sentNanos));
    return reply;
  }

  private MetricsCollector clientMetrics(NodeInfo self) {
    return MetricsCollector.ofClient(self.incarnation(), kernel.execution()::effectiveCpuThreads);
  }

  /** The echo follows the reports through the mailbox of the submitter, which stores them. */
  private CompletionStage<Void> refreshLoads() {
    var stored = new CompletableFuture<Void>();
    var _ = HealthMonitor.refresh(monitor).thenRun(() -> echo(stored));
    return stored.completeOnTimeout(null, REFRESH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  Incarnation.Components components() {
    return components;
  }

  Mailbox<HealthMonitor.Command> healthMonitor() {
    return monitor;
  }

  /** Passes the facts that all nodes know to placement. */
  void applyFacts(Collection<Fact> facts) {
    submitter.tell(new SubmitterActor.FactsKnown(facts));
  }

  /** Makes this node's own executor available to placement. */
  void addLocalExecutor(ExecutorRef executor) {
    submitter.tell(new SubmitterActor.ExecutorStarted(executor));
  }

  /** Completes the future when the submitter has handled all earlier messages. */
  void echo(CompletableFuture<Void> heard) {
    submitter.tell(new SubmitterActor.Echo(heard));
  }

  /** Ends all tasks and closes the channels. Waits for the messages that are being handled. */
  void close() {
    monitor.stop();
    submitter.stop();
    cleanups.forEach(Runnable::run);
  }
}

package io.cusinart.core.node;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeInfo;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.facts.ClusterFacts;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.HealthMonitor;
import io.cusinart.core.health.MetricsCollector;
import io.cusinart.core.health.WorkerPoolLoad;
import io.cusinart.core.internal.monitoring.MemberProfile;
import io.cusinart.core.internal.plugins.StartProgress;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.MemberObserver;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.routing.SubmitterActor;
import io.cusinart.core.scheduling.CostModel;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.OutstandingWork;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.SelfUp;
import org.apache.pekko.cluster.typed.Subscribe;

/**
 * The root of a node's actors. Starts the components in order of their dependencies and reports
 * when the node is a member. Each child restarts under its own supervision strategy.
 */
final class NodeGuardian {

  /** The longest time for which a request for the status waits for the reports of the workers. */
  private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(2);

  /** Delay before the facts are requested again, longer than the timeout of a read. */
  private static final Duration FACTS_RETRY_DELAY = Duration.ofSeconds(5);

  sealed interface Command {}

  /** Tells all nodes that this one drains. */
  enum Drain implements Command, LocalMessage {
    INSTANCE
  }

  /** Completed when the guardian, and then the submitter actor, has processed it. */
  private record Echo(CompletableFuture<Void> heard) implements Command, LocalMessage {}

  private record BecameMember(SelfUp event) implements Command, LocalMessage {}

  private record FactsReceived(ClusterFacts.FactsRead what) implements Command, LocalMessage {}

  private record Publish(Fact fact) implements Command, LocalMessage {}

  private final ActorContext<Command> context;
  private final NodeDependencies dependencies;
  private final KernelSettings kernel;
  private final NodeManager nodes;
  private final OutstandingWork outstanding = new OutstandingWork();
  private final AtomicReference<ExecutionEngine> engine = new AtomicReference<>();
  private final StreamManager streams;
  private final NodeDiagnostics diagnostics;

  /**
   * Cleanup actions, run in reverse order when the guardian stops. They undo its registrations with
   * components that outlive it.
   */
  private final List<Runnable> cleanups = new ArrayList<>();

  /** Parts of the node that outlive the guardian. */
  record NodeParts(
      NodeDependencies dependencies,
      NodeManager nodes,
      StreamManager streams,
      NodeDiagnostics diagnostics) {}

  /**
   * Pings the node's actors. The returned stage completes when they have processed the message, so
   * a delay shows long mailboxes.
   */
  static CompletionStage<Void> echo(ActorRef<Command> guardian) {
    var heard = new CompletableFuture<Void>();
    guardian.tell(new Echo(heard));
    return heard;
  }

  /**
   * The guardian's progress.
   *
   * @param ready completes with the components when the node is a member, or exceptionally with the
   *     reason why it cannot become one
   * @param stopped completes when the guardian and all its children have stopped
   */
  record Progress(
      CompletableFuture<Incarnation.Components> ready, CompletableFuture<Void> stopped) {
    Progress() {
      this(new CompletableFuture<>(), new CompletableFuture<>());
    }
  }

  /**
   * Creates the guardian of one incarnation.
   *
   * @param onStarted receives the components and the cluster before the node is a member
   */
  static Behavior<Command> create(
      NodeParts parts, BiConsumer<Incarnation.Components, Cluster> onStarted, Progress progress) {
    return Behaviors.setup(context -> {
      var guardian = new NodeGuardian(context, parts);
      guardian.cleanups.add(() -> progress.stopped().complete(null));
      try {
        return guardian.start(onStarted, progress.ready());
      } catch (RuntimeException broken) {
        guardian.cleanups.reversed().forEach(Runnable::run);
        // Pekko terminates the system without reporting the cause, so it is reported here.
        progress.ready().completeExceptionally(broken);
        throw broken;
      }
    });
  }

  private NodeGuardian(ActorContext<Command> context, NodeParts parts) {
    this.context = context;
    this.dependencies = parts.dependencies();
    this.kernel = dependencies.live().kernel();
    this.nodes = parts.nodes();
    this.streams = parts.streams();
    this.diagnostics = parts.diagnostics();
  }

  private Behavior<Command> start(
      BiConsumer<Incarnation.Components, Cluster> onStarted,
      CompletableFuture<Incarnation.Components> ready) {
    Cluster cluster = Cluster.get(context.getSystem());
    NodeInfo self = MemberObserver.describe(cluster.selfMember());
    ActorRef<DeathWitness.Command> witness =
        MembershipActors.start(
            context, nodes, streams, diagnostics.pingProtocol(), kernel.cluster());
    if (!self.worker()) {
      // A client is started in order to submit tasks.
      nodes.watchList().addAll();
    }
    Optional<WorkerPools> pools =
        self.worker() ? Optional.of(createWorkerPools(self)) : Optional.empty();
    MetricsCollector metrics = pools.map(WorkerPools::metrics).orElseGet(() -> clientMetrics(self));
    var views = new ClusterViewBuilder(self.id(), outstanding);

    PendingTasks submissions = createPendingTasks(self, views);
    ActorRef<SubmitterActor.Command> submitterActor =
        startSubmitter(submissions, views, pools, witness);
    ActorRef<HealthMonitor.Command> monitor = startHealthMonitor(metrics, submitterActor);
    ClusterExecutionEngine started = createEngine(submissions);
    var facts =
        new NodeFacts(
            context, describeSelf(self), nodes, dependencies.live().shared(), submitterActor);
    cleanups.add(facts::close);
    cleanups.add(
        dependencies
            .live()
            .onChange(
                each -> each.execution().submission().hedgeBudget(),
                next -> started.setHedgeBudget(next.execution().submission().hedgeBudget())));
    var components =
        new Incarnation.Components(
            dependencies.live().now(),
            self,
            nodes,
            views,
            started,
            pools,
            () -> refreshLoads(monitor, submitterActor));
    onStarted.accept(components, cluster);
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(SelfUp.class, BecameMember::new), SelfUp.class));
    return running(ready, components, facts, submitterActor);
  }

  private ActorRef<SubmitterActor.Command> startSubmitter(
      PendingTasks submissions,
      ClusterViewBuilder views,
      Optional<WorkerPools> pools,
      ActorRef<DeathWitness.Command> witness) {
    Optional<SubmitterActor.ChannelParts> channelParts =
        taskStreams()
            .map(each -> new SubmitterActor.ChannelParts(each, maxMessageBytes(), witness));
    ActorRef<Command> guardian = context.getSelf();
    return context.spawn(
        SubmitterActor.create(
            submissions,
            new SubmitterActor.Dependencies(
                views, nodes, pools, channelParts, fact -> guardian.tell(new Publish(fact)))),
        "submitter");
  }

  /** The echo follows the reports through the mailbox of the actor that stores them. */
  private static CompletionStage<Void> refreshLoads(
      ActorRef<HealthMonitor.Command> monitor, ActorRef<SubmitterActor.Command> submitterActor) {
    var stored = new CompletableFuture<Void>();
    var _ =
        HealthMonitor.refresh(monitor)
            .thenRun(() -> submitterActor.tell(new SubmitterActor.Echo(stored)));
    return stored.completeOnTimeout(null, REFRESH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private ClusterExecutionEngine createEngine(PendingTasks submissions) {
    var created =
        new ClusterExecutionEngine(
            submissions,
            dependencies.scheduler().get(),
            nodes,
            dependencies.programs().submitters(),
            kernel);
    engine.set(created);
    return created;
  }

  private Fact.OfNode describeSelf(NodeInfo self) {
    MemberProfile profile = NodeConfig.profile(dependencies.live().now());
    return new Fact.OfNode(self.incarnation(), false, profile.processors(), profile.heapMaxBytes());
  }

  /**
   * Returns the behavior after the start. A new member reads the facts of the cluster before it
   * accepts tasks.
   */
  private Behavior<Command> running(
      CompletableFuture<Incarnation.Components> ready,
      Incarnation.Components components,
      NodeFacts facts,
      ActorRef<SubmitterActor.Command> submitterActor) {
    return Behaviors.receive(Command.class)
        .onMessage(
            BecameMember.class,
            becameMember -> {
              requestFacts(ready, facts, becameMember);
              return Behaviors.same();
            })
        .onMessage(
            FactsReceived.class,
            _ -> {
              if (!ready.isDone()) {
                facts.startPublishing();
                startExecutor(components, submitterActor);
                ready.complete(components);
              }
              return Behaviors.same();
            })
        .onMessage(
            Publish.class,
            publish -> {
              facts.publish(publish.fact());
              return Behaviors.same();
            })
        .onMessage(
            Drain.class,
            _ -> {
              diagnostics.startDraining();
              facts.publishDraining();
              return Behaviors.same();
            })
        .onMessage(
            Echo.class,
            echo -> {
              submitterActor.tell(new SubmitterActor.Echo(echo.heard()));
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            _ -> {
              cleanups.reversed().forEach(Runnable::run);
              return Behaviors.same();
            })
        .build();
  }

  /**
   * Requests the facts until they arrive, because a request is lost if the actor that receives it
   * restarts.
   */
  private void requestFacts(
      CompletableFuture<Incarnation.Components> ready, NodeFacts facts, BecameMember again) {
    if (!ready.isDone()) {
      facts.requestFacts(context.messageAdapter(ClusterFacts.FactsRead.class, FactsReceived::new));
      context.scheduleOnce(FACTS_RETRY_DELAY, context.getSelf(), again);
    }
  }

  /** Returns the streams that carry tasks; empty if tasks are sent as actor messages. */
  private Optional<StreamManager> taskStreams() {
    return Optional.of(streams).filter(_ -> kernel.transport().enabled());
  }

  private WorkerPools createWorkerPools(NodeInfo self) {
    var surroundings =
        new WorkerPools.NodeContext(
            self.id(),
            self.incarnation(),
            dependencies.programs().codec(),
            this::engine,
            dependencies.registries().services()::requireForTask,
            dependencies.programs()::scopes);
    var pools = new WorkerPools(surroundings, kernel.execution(), diagnostics.metrics());
    cleanups.add(
        dependencies
            .live()
            .onChange(KernelSettings::execution, next -> pools.adapt(next.execution())));
    cleanups.add(pools::close);
    return pools;
  }

  /** Starts the executor of a worker. Does nothing for a client. */
  private void startExecutor(
      Incarnation.Components components, ActorRef<SubmitterActor.Command> submitterActor) {
    components.pools().ifPresent(pools -> startExecutor(components.self(), pools, submitterActor));
  }

  private void startExecutor(
      NodeInfo self, WorkerPools pools, ActorRef<SubmitterActor.Command> submitterActor) {
    Optional<ChannelServer> server =
        taskStreams()
            .map(each -> ChannelServer.create(each, self.incarnation(), maxMessageBytes()));
    server.ifPresent(each -> cleanups.add(each::close));
    StartProgress services = dependencies.registries().services().progress();
    server.ifPresent(each -> each.refuseUntil(services.gateForTasks()));
    submitterActor.tell(
        new SubmitterActor.ExecutorStarted(
            context.spawn(
                TaskExecutor.create(pools, server, nodes),
                TaskExecutor.nameFor(self.incarnation()))));
  }

  private MetricsCollector clientMetrics(NodeInfo self) {
    return new MetricsCollector(
        self.incarnation(), kernel.execution()::effectiveCpuThreads, () -> WorkerPoolLoad.IDLE);
  }

  private PendingTasks createPendingTasks(NodeInfo self, ClusterViewBuilder views) {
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
        diagnostics.metrics());
  }

  private ActorRef<HealthMonitor.Command> startHealthMonitor(
      MetricsCollector metrics, ActorRef<SubmitterActor.Command> submitterActor) {
    var surroundings =
        new HealthMonitor.Collaborators(
            nodes,
            metrics,
            this::monitorOf,
            report -> submitterActor.tell(new SubmitterActor.LoadArrived(report)),
            diagnostics.healthReports());
    Cluster cluster = Cluster.get(context.getSystem());
    HealthProtocol protocol = diagnostics.healthProtocol();
    ActorRef<HealthMonitor.Command> monitor =
        context.spawn(
            HealthMonitor.create(
                () -> dependencies.live().kernel().health(),
                surroundings,
                (worker, timeout) ->
                    kernel.transport().enabled() && answersCalls(cluster, worker)
                        ? protocol.check(worker, timeout)
                        : HealthProtocol.unavailable()),
            HealthMonitor.NAME);
    protocol.setReporter(() -> HealthMonitor.answerCall(monitor));
    return monitor;
  }

  private static boolean answersCalls(Cluster cluster, NodeInfo worker) {
    for (Member member : cluster.state().getMembers()) {
      if (member.uniqueAddress().longUid() == worker.incarnation()) {
        return member.hasRole(MemberRoles.HEALTH_CALLS);
      }
    }
    return false;
  }

  private ActorRef<HealthMonitor.Command> monitorOf(NodeInfo node) {
    return MembershipActors.actorOf(context.getSystem(), nodes, node, HealthMonitor.NAME);
  }

  /** Returns the size limit of a task or result, including its message header. */
  private long maxMessageBytes() {
    return NodeConfig.profile(dependencies.live().now()).maxMessageBytes();
  }

  private ExecutionEngine engine() {
    ExecutionEngine started = engine.get();
    if (started == null) {
      throw new IllegalStateException(
          "the engine of node " + dependencies.live().now().name() + " is starting");
    }
    return started;
  }
}

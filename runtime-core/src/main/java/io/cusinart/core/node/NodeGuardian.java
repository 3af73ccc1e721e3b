package io.cusinart.core.node;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.events.EventDetails;
import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.facts.ClusterFacts;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.HealthMonitor;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.leases.LeaseService;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.MemberObserver;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.ProtocolGuard;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.plugins.StartProgress;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.submission.fallback.ArteryFallback;
import io.cusinart.core.support.mailbox.PekkoDispatcher;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * The root of a node's actors. Starts the components in order of their dependencies and reports
 * when the node is a member. Each child restarts under its own supervision strategy.
 */
final class NodeGuardian {

  /** Delay before the facts are requested again, longer than the timeout of a read. */
  private static final Duration FACTS_RETRY_DELAY = Duration.ofSeconds(5);

  sealed interface Command {}

  /** Tells all nodes that this one drains. */
  enum Drain implements Command, LocalMessage {
    INSTANCE
  }

  /** Completed when the guardian, and then the submitter actor, has processed it. */
  private record Echo(CompletableFuture<Void> heard) implements Command, LocalMessage {}

  private record BecameMember() implements Command, LocalMessage {}

  private record FactsReceived(ClusterFacts.FactsRead what) implements Command, LocalMessage {}

  private record Publish(Fact fact) implements Command, LocalMessage {}

  private final ActorContext<Command> context;
  private final NodeDependencies dependencies;
  private final KernelSettings kernel;
  private final NodeManager nodes;
  private final AtomicReference<ExecutionEngine> engine = new AtomicReference<>();
  private final StreamManager streams;
  private final NodeDiagnostics diagnostics;
  private final Optional<LeaseService> leases;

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
      NodeDiagnostics diagnostics,
      Optional<LeaseService> leases) {}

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
    this.leases = parts.leases();
  }

  private Behavior<Command> start(
      BiConsumer<Incarnation.Components, Cluster> onStarted,
      CompletableFuture<Incarnation.Components> ready) {
    Cluster cluster = Cluster.get(context.getSystem());
    NodeInfo self = MemberObserver.describe(cluster.selfMember());
    ActorRef<DeathWitness.Command> witness =
        MembershipActors.start(
            context, nodes, streams, diagnostics.pingProtocol(), kernel.cluster());
    var fallback = new ArteryFallback(context, nodes, witness);
    SubmissionPath path = startSubmissionPath(self, fallback, cluster);
    Incarnation.Components components = path.components();
    engine.set(components.engine());
    var handler = new FactHandler(self.incarnation(), nodes, path, dependencies.live().shared());
    var facts = new NodeFacts(context, describeSelf(self), handler, leases);
    cleanups.add(facts::close);
    onStarted.accept(components, cluster);
    var admission = new Admission(context.getSelf(), ready, diagnostics);
    context.spawn(ProtocolGuard.create(admission), ProtocolGuard.NAME);
    return running(ready, facts, path, fallback);
  }

  /** Continues or fails the start, so that a node in the wrong cluster gets no tasks or leases. */
  private record Admission(
      ActorRef<Command> guardian,
      CompletableFuture<Incarnation.Components> ready,
      NodeDiagnostics diagnostics)
      implements ProtocolGuard.Listener {
    @Override
    public void onAdmitted() {
      guardian.tell(new BecameMember());
    }

    @Override
    public void onObjection(String reason) {
      ready.completeExceptionally(new RuntimeFailure.Invalid(reason));
    }

    @Override
    public void onRefused(NodeId member, String reason) {
      diagnostics.recordEvent(new EventDetails("refused", member.value(), reason));
    }
  }

  private SubmissionPath startSubmissionPath(
      NodeInfo self, ArteryFallback fallback, Cluster cluster) {
    ActorSystem<?> system = context.getSystem();
    ActorRef<Command> guardian = context.getSelf();
    ActorRef<Object> responder = context.spawn(HealthResponder.create(), HealthMonitor.NAME);
    Consumer<NodeInfo> askLoad =
        worker ->
            MembershipActors.actorOf(system, nodes, worker, HealthMonitor.NAME)
                .tell(new HealthMonitor.AskLoad(responder.narrow()));
    var environment =
        new SubmissionPath.Environment(
            new PekkoDispatcher(system),
            fallback,
            Optional.of(askLoad),
            worker -> answersCalls(cluster, worker),
            self.worker() ? Optional.of(createWorkerPools(self)) : Optional.empty(),
            fact -> guardian.tell(new Publish(fact)));
    var path = new SubmissionPath(dependencies, nodes, streams, diagnostics, self, environment);
    cleanups.add(path::close);
    responder.tell(new HealthResponder.Attach(path.healthMonitor()));
    return path;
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
      NodeFacts facts,
      SubmissionPath path,
      ArteryFallback fallback) {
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
                startExecutor(path, fallback);
                facts.startLeases(path.components().self());
                ready.complete(path.components());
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
              path.echo(echo.heard());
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
    var services = dependencies.registries().services();
    pools.measureResultsWith(
        () -> services.find(BlockService.class).map(BlockService::memoryBytes).orElse(0L));
    cleanups.add(
        dependencies
            .live()
            .onChange(KernelSettings::execution, next -> pools.adapt(next.execution())));
    cleanups.add(pools::close);
    return pools;
  }

  /** Starts the executor of a worker. Does nothing for a client. */
  private void startExecutor(SubmissionPath path, ArteryFallback fallback) {
    NodeInfo self = path.components().self();
    path.components()
        .pools()
        .ifPresent(pools -> path.addLocalExecutor(fallback.refTo(spawnExecutor(self, pools))));
  }

  private ActorRef<TaskExecutor.Command> spawnExecutor(NodeInfo self, WorkerPools pools) {
    Optional<ChannelServer> server =
        taskStreams()
            .map(each ->
                ChannelServer.create(each, self.incarnation(), maxMessageBytes(), nodes::isThin));
    server.ifPresent(each -> cleanups.add(each::close));
    StartProgress services = dependencies.registries().services().progress();
    server.ifPresent(each -> each.refuseUntil(services.gateForTasks()));
    return context.spawn(
        TaskExecutor.create(pools, server, nodes), TaskExecutor.nameFor(self.incarnation()));
  }

  private static boolean answersCalls(Cluster cluster, NodeInfo worker) {
    for (Member member : cluster.state().getMembers()) {
      if (member.uniqueAddress().longUid() == worker.incarnation()) {
        return member.hasRole(MemberRoles.HEALTH_CALLS);
      }
    }
    return false;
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

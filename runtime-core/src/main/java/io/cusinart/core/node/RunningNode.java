package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.internal.TaskMemory;
import io.cusinart.core.console.Configurators;
import io.cusinart.core.console.ConsoleServer;
import io.cusinart.core.engine.NodeEngine;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.handles.InputLoader;
import io.cusinart.core.joining.client.ClientSettings;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.node.restarts.RestartGuard;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ProgramClassLoader;
import io.cusinart.core.shared.SharedValues;
import io.cusinart.core.submission.scheduling.NodeView;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskStateMachine;
import io.cusinart.core.support.retries.Polling;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A started node. Its port, its data directory and the objects that a program holds outlast its
 * {@link Incarnation}s; when the cluster has removed one, the next one starts. Thread-safe.
 *
 * <p>Starting and closing a node block the calling thread.
 */
public final class RunningNode implements AutoCloseable {

  private static final Incarnation.StartTimeouts START_TIMEOUTS =
      new Incarnation.StartTimeouts(
          Duration.ofSeconds(70), Duration.ofSeconds(70), Duration.ofSeconds(110));

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration WORKERS_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration LISTENERS_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration MIN_SERVICE_START = Duration.ofSeconds(3);
  private static final Duration MAX_SERVICE_START = Duration.ofSeconds(20);
  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(5);
  private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);

  /**
   * Runs callbacks that close connections and therefore block, which the actor system's threads
   * must not do.
   */
  private static final Executor ON_VIRTUAL_THREADS = task -> Thread.ofVirtual().start(task);

  private final RejoinState rejoinState;
  private final NodeEngine engine;
  private final NodeShutdown shutdown;
  private final RejoinLoop rejoinLoop;
  private final IncarnationListeners listeners = new IncarnationListeners();
  private final NodeServices services;
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final AtomicReference<Optional<ConsoleServer>> console =
      new AtomicReference<>(Optional.empty());
  private volatile Incarnation current;
  private volatile boolean terminated;
  private volatile boolean drained;

  private RunningNode(RejoinState rejoinState, IncarnationStarter starter, Incarnation first) {
    this.rejoinState = rejoinState;
    this.current = first;
    this.engine = new NodeEngine(first.components().engine());
    this.rejoinLoop = new RejoinLoop(rejoinState, starter);
    this.shutdown = new NodeShutdown(rejoinLoop::stop, () -> current, this::closeResources);
    this.services = new NodeServices(rejoinState, () -> current, shutdown, listeners, ended);
    NetworkProbe.watchOutsiders(rejoinState, services);
  }

  /**
   * Starts a node and waits until it is a member, unless {@code cusinart.node.wait-for-cluster} is
   * off. Blocks for at most 70 s.
   *
   * @param extensions the program's own code, in place of or in addition to the built-in parts
   * @throws IllegalArgumentException if a setting names something that does not exist
   * @throws RuntimeFailure.Invalid if the address cannot be bound or the name is taken
   * @throws RuntimeFailure.Unavailable if no seed admits the node, or the start fails for another
   *     reason
   */
  public static RunningNode start(NodeSettings settings, Extensions extensions) {
    return start(settings, extensions, NodeHooks.NONE);
  }

  /** Starts a node with hooks into the application. */
  public static RunningNode start(NodeSettings settings, Extensions extensions, NodeHooks hooks) {
    return start(NodeSetup.of(settings, extensions, hooks));
  }

  /**
   * Starts a client, which is thin if its settings and its cluster allow that. Blocks and fails
   * like {@link #start(NodeSettings, Extensions)}.
   */
  public static RunningNode connect(NodeSettings settings, Extensions extensions, NodeHooks hooks) {
    ClientPreloading.start(settings.kernel().serialization());
    ClientSettings client = ClientSettings.locate(settings);
    try {
      RunningNode node = start(NodeSetup.ofClient(client, extensions, hooks));
      node.rejoinState.afterClose(client::close);
      return node;
    } catch (RuntimeException | Error failed) {
      client.close();
      throw failed;
    }
  }

  /** Starts a client that keeps the name in its settings, unless another node has it. */
  public static RunningNode connectAs(NodeSettings named) {
    return start(setupOf(named.asClient()));
  }

  /** Starts a node with another task state machine. For tests. */
  public static RunningNode start(
      NodeSettings settings, Function<Options, TaskStateMachine> stateMachines) {
    return start(setupOf(settings).withStateMachines(stateMachines));
  }

  /** Starts a node with another budget for moving attempts away from suspected nodes. For tests. */
  public static RunningNode start(NodeSettings settings, RetryBudget budget) {
    return start(setupOf(settings).withBudget(budget));
  }

  /** A client is thin if its settings and its cluster allow that. */
  private static NodeSetup setupOf(NodeSettings named) {
    return named.worker()
        ? NodeSetup.of(named, Extensions.NONE, NodeHooks.NONE)
        : NodeSetup.ofClient(ClientSettings.ofNamed(named), Extensions.NONE, NodeHooks.NONE);
  }

  private static RunningNode start(NodeSetup setup) {
    return ProgramClassLoader.callWith(() -> {
      NodeSetup.Opened opened = setup.open();
      try {
        return start(opened, setup.extensions().readyAfter());
      } catch (RuntimeException | Error failed) {
        opened.state().close();
        throw failed;
      }
    });
  }

  private static RunningNode start(NodeSetup.Opened opened, CompletionStage<?> servicesStarted) {
    RejoinState rejoinState = opened.state();
    IncarnationStarter starter = opened.starter();
    boolean waits = opened.join().waitForCluster();
    Incarnation first =
        waits ? starter.startFirst(START_TIMEOUTS) : AbsentIncarnation.of(rejoinState);
    var node = new RunningNode(rejoinState, starter, first);
    UserObjectCodec codec = rejoinState.programs().codec();
    var shared = new SharedValues(node.services, codec, codec.settings().maxBytes());
    NodeMemory memory = NodeMemory.of(node.services);
    var blocks =
        new BlockService(
            node.services,
            shared,
            codec,
            rejoinState.data().map(data -> data.path().resolve("spilled-results")),
            new BlockService.Budget(memory::limitBytes, memory::usedBytes));
    rejoinState.services().provideBuiltIn(BlockService.class, blocks);
    rejoinState.services().provideBuiltIn(InputLoader.class, blocks);
    var _ = RestartGuard.ofLoss(blocks::previewLoss).addTo(node.services);
    TaskMemory taskMemory =
        blocks.taskMemory(() -> rejoinState.live().kernel().execution().effectiveCpuThreads());
    rejoinState.services().provideBuiltIn(TaskMemory.class, taskMemory);
    rejoinState.services().provideBuiltIn(NodeManager.class, rejoinState.nodes());
    node.engine.readLoadsWith(() -> node.current.components().views().view());
    node.engine.startServices(
        node.services, shared, rejoinState.services(), rejoinState.settings().worker());
    rejoinState.programs().start(rejoinState, node.services, shared, () -> node.current);
    node.shutdown.addExitHook();
    rejoinState.onDrain(node::drain);
    CompletionStage<?> mayLeave = whenMayLeave(servicesStarted);
    rejoinState.onLeave(() -> mayLeave.thenRun(node.current::down));
    rejoinState
        .diagnostics()
        .watchdog()
        .start(() -> node.current, node::abort, opened.join().daemon());
    if (waits) {
      node.onMember(first);
    }
    node.closeIfFails(() -> node.console.set(rejoinState.openConsole()));
    node.watchCertificate();
    if (!waits) {
      node.closeIfFails(() -> node.joinInBackground(starter instanceof MemberStarter));
    }
    return node;
  }

  /** Starts to join. A member first binds its actor port, so that a wrong one fails the start. */
  private void joinInBackground(boolean member) {
    services.checkPlugins();
    // A job waits for a node that rejoins, but not for one that may never find its cluster.
    engine.nodeEnded();
    rejoinLoop.startRejoining(this::onRejoined, this::onGivenUp);
    if (member) {
      Stages.join(rejoinState.portsBound());
    }
  }

  /**
   * Runs the last step of a start once the node has first joined, and closes the node if it fails.
   * If the node has joined already, the step runs on this thread and its exception is thrown.
   */
  public void finishStart(Runnable step) {
    if (joined.isDone()) {
      closeIfFails(step);
      return;
    }
    Thread finishing =
        Thread.ofPlatform()
            .daemon()
            .name("cusinart-start-" + self().id())
            .unstarted(() -> {
              try {
                step.run();
              } catch (RuntimeException | Error failed) { // the top frame of this thread
                LOG.error("Node [{}] stops, because a service cannot start", self().id(), failed);
                terminate();
              }
            });
    var _ = joined.thenRun(finishing::start);
  }

  private void closeIfFails(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error failed) {
      close();
      throw failed;
    }
  }

  /**
   * Returns the stage after which a new node may follow an invitation to another cluster. Services
   * cannot start on an incarnation that is ending, but one may also be waiting for that cluster.
   */
  private static CompletionStage<?> whenMayLeave(CompletionStage<?> servicesStarted) {
    return new CompletableFuture<Void>()
        .completeOnTimeout(null, MIN_SERVICE_START.toMillis(), TimeUnit.MILLISECONDS)
        .runAfterBoth(servicesStarted, () -> {})
        .completeOnTimeout(null, MAX_SERVICE_START.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void onMember(Incarnation next) {
    rejoinState.onJoined(next.components());
    next.whenEnded().thenRunAsync(() -> onEnded(next), ON_VIRTUAL_THREADS);
    // Waits until the executors are visible, which takes a moment after joining, because a program
    // may submit tasks immediately.
    var _ = await(next::seesAllWorkers, WORKERS_TIMEOUT);
    engine.resumeJobs();
    listeners.began(next.self(), next::hasEnded);
    joined.complete(null);
  }

  private void onEnded(Incarnation previous) {
    boolean mayRejoin = rejoinState.settings().kernel().cluster().comeBack();
    if (mayRejoin && previous.wasRemoved() && !terminated && !shutdown.requested()) {
      LOG.warn(
          "Node [{}] was removed from the cluster as [{}] and rejoins as a new incarnation",
          previous.self().id(),
          Long.toHexString(previous.self().incarnation()));
      listeners.ended();
      rejoinState.onRemoved();
      rejoinLoop.startRejoining(this::onRejoined, this::onGivenUp);
    } else if (!shutdown.requested()) {
      if (previous.hasCrashed()) {
        rejoinState.diagnostics().watchdog().onCrashed();
      }
      closeResources();
    }
  }

  /** Ends a failed node on the calling thread, without relying on its actors. Blocks. */
  private void abort() {
    terminated = true;
    rejoinLoop.stop();
    Incarnation failed = current;
    try {
      failed.abort();
      var _ = await(failed::hasEnded, ABORT_TIMEOUT);
      failed.components().pools().ifPresent(WorkerPools::close);
      failed.components().engine().close(Duration.ZERO);
    } finally {
      closeResources();
    }
  }

  private void onRejoined(Incarnation next) {
    // The engine is renewed first, because a program that sees the new incarnation may submit tasks
    // immediately.
    engine.renew(next.components().engine());
    current = next;
    String verb = joined.isDone() ? "rejoined" : "joined";
    onMember(next);
    LOG.info(
        "Node [{}] has {} at [{}] as [{}]",
        next.self().id(),
        verb,
        next.self().address(),
        Long.toHexString(next.self().incarnation()));
  }

  private void onGivenUp(String why) {
    if (!shutdown.requested()) {
      String verb = joined.isDone() ? "rejoin" : "join";
      LOG.error("Node [{}] does not {}: [{}]", current.self().id(), verb, why);
      closeResources();
    }
  }

  private void drain() {
    drained = true;
    Thread.ofPlatform().name("cusinart-drain-" + current.self().id()).start(this::close);
  }

  /** Closes everything that outlives an incarnation. Idempotent. */
  private void closeResources() {
    try {
      listeners.ended();
      console.getAndSet(Optional.empty()).ifPresent(ConsoleServer::close);
      shutdown.removeExitHook();
      engine.nodeEnded();
      services.findService(BlockService.class).ifPresent(BlockService::close);
      services.close();
      rejoinState.close();
      // Last, so that the watchdog can try again if a step above runs out of memory.
      rejoinState.diagnostics().watchdog().close();
    } finally {
      completeEnded();
    }
  }

  /**
   * Completes {@link #whenEnded()} and waits for its dependent stages, but only briefly: one of
   * them may end the JVM, whose shutdown hook waits for this method.
   */
  private void completeEnded() {
    Thread completing = Thread.ofVirtual().start(() -> ended.complete(null));
    var _ = await(() -> !completing.isAlive(), LISTENERS_TIMEOUT);
  }

  /** A worker that does not rejoin must stay, because it could not be restarted. */
  private void watchCertificate() {
    NodeSettings settings = rejoinState.settings();
    if (settings.worker() && settings.kernel().cluster().comeBack()) {
      rejoinState.identity().ifPresent(each -> CertificateWatch.start(each, services, this::down));
    }
  }

  /**
   * Waits until placement sees this many workers that are up. Blocks.
   *
   * @return false if the timeout expires first
   */
  public boolean awaitWorkers(int count, Duration timeout) {
    return await(() -> workersUp() >= count, timeout);
  }

  private long workersUp() {
    return current.components().views().view().nodes().stream()
        .map(NodeView::info)
        .filter(each -> each.worker() && each.state() == NodeState.UP)
        .count();
  }

  /** Polls the condition, because the view of placement follows the registry with a short delay. */
  private static boolean await(BooleanSupplier condition, Duration timeout) {
    return Polling.await(timeout, POLL_INTERVAL, condition);
  }

  /** Returns the node's engine, which lasts through all incarnations. */
  public NodeEngine engine() {
    return engine;
  }

  /** Returns the node's services, which last through all incarnations. */
  public NodeServices services() {
    return services;
  }

  /** Returns the registry of live settings, where other modules add theirs. */
  public Configurators configurators() {
    return rejoinState.live().configurators();
  }

  /** Returns the directory of known nodes, which lasts through all incarnations. */
  public NodeDirectory nodes() {
    return rejoinState.nodes();
  }

  /** Returns the issues that the probes report. Does not block. */
  public List<HealthIssue> healthIssues() {
    return rejoinState.diagnostics().probeIssues();
  }

  /** Returns the address of the HTTP server for probes; empty if it is off. */
  public Optional<InetSocketAddress> probes() {
    return rejoinState.diagnostics().probes();
  }

  /** Returns this node with its current state: up, draining, or down while it is not a member. */
  public NodeInfo self() {
    return current.self();
  }

  /** Registers a listener for the start and end of incarnations. */
  public NodeDirectory.Listening onIncarnation(IncarnationListener listener) {
    return listeners.add(listener);
  }

  /**
   * Returns whether {@link #close()} was called. A node that ended without it was removed by the
   * cluster.
   */
  public boolean closed() {
    return shutdown.requested();
  }

  /** Returns whether an operator has drained the node, which then closes itself. */
  public boolean drained() {
    return drained;
  }

  /**
   * Ends the node for good without waiting for its tasks, as if its process had crashed. Does not
   * block; {@link #whenEnded()} completes when it has ended.
   */
  public void terminate() {
    terminated = true;
    Thread.ofVirtual()
        .start(() -> {
          rejoinLoop.stop();
          current.terminate();
        });
  }

  /**
   * Makes {@link #close()} return before the other nodes have confirmed this node's last messages.
   * Its actor system then waits for that in the background, for up to a second.
   */
  public void skipLastReplies() {
    current.skipLastReplies();
  }

  /** Makes the cluster remove the current incarnation. Does not block. */
  public void down() {
    current.down();
  }

  /** Returns a stage that completes when the node has ended for good, for any reason. */
  public CompletionStage<Void> whenEnded() {
    return ended;
  }

  /**
   * Closes the node: returns queued tasks to their submitters, lets running tasks finish, then
   * waits for the tasks that this node submitted elsewhere, all within {@code
   * cusinart.execution.drain-timeout}; then leaves the cluster.
   *
   * <p>Blocks. An interrupt ends the wait, and the node still leaves. Further calls wait for the
   * first one. On a thread that runs a task, this method starts the shutdown and returns.
   */
  @Override
  public void close() {
    shutdown.close();
  }
}

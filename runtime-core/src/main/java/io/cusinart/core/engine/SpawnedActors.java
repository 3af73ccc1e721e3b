package io.cusinart.core.engine;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskScopes;
import io.cusinart.core.execution.TellSenders;
import io.cusinart.core.execution.Tells;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.SpawnedHandle;
import io.cusinart.core.internal.spawned.ActorHost;
import io.cusinart.core.internal.spawned.ActorTask;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.submission.jobs.JobReporter;
import io.cusinart.core.submission.scheduling.ClusterView;
import io.cusinart.core.support.retries.Polling;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Spawns actors, and keeps the proxies of those that this node calls. Thread-safe. */
final class SpawnedActors {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  /** The key of a proxy, which the proxy keeps alive. The codec differs between programs. */
  record Key(UUID id, UserObjectCodec codec) {}

  final ActorTasks tasks;
  private final KernelServices kernel;
  private final JobReporter reporter;
  final ActorPlacer placer;
  final ActorMonitor monitor;
  final CallCensus census;
  private final Map<Key, WeakReference<ActorProxy>> proxies = new WeakHashMap<>();
  final CallBudget budget = new CallBudget(Runtime.getRuntime().maxMemory());
  private final ProgramTells program;

  SpawnedActors(
      KernelServices kernel,
      JobReporter reporter,
      Supplier<ClusterExecutionEngine> engine,
      Supplier<ClusterView> loads) {
    this.kernel = kernel;
    this.reporter = reporter;
    this.tasks = new ActorTasks(engine);
    this.placer = new ActorPlacer(tasks, loads, new SplittableRandom());
    this.monitor = new ActorMonitor(kernel, tasks, this::warnOfRestart);
    this.census = new CallCensus(kernel);
    placer.onMembership(kernel.membership().now());
    var _ = kernel.membership().onChange(placer::onMembership);
    this.program = new ProgramTells(() -> tasks.engine().shutdown.hasCancelled());
    var _ = kernel.provide(ProgramTells.class, program);
  }

  <T> ActorHandle<T> spawn(ActorHandle.Factory<T> factory, ActorOptions options) {
    requireOpen();
    ClusterExecutionEngine engine = tasks.engine();
    engine.rejectUnsupported(Options.DEFAULT.withTarget(options.target()));
    UserObjectCodec codec = engine.submitters.codecsOf(BodyThreads.caller()).values();
    // The context is captured afterwards, because the encoding may extend the program's build.
    byte[] encoded = codec.encode(requireNonNull(factory, "factory"));
    engine.submitters.checksOf(BodyThreads.caller()).addWritesOf(factory);
    ActorTasks.Context context = tasks.captureContext();
    UUID id = UUID.randomUUID();
    IntFunction<ActorAddress> create =
        restartsLeft ->
            placer.place(
                new ActorTask.Spawn(
                    id, encoded, options.memoryBytes(), restartsLeft, options.timeout()),
                context,
                options.target());
    ActorAddress address = create.apply(options.restarts());
    var restarts = new ActorRestarts(create, this::warnOfFailedRestart, System::nanoTime);
    ActorProxy proxy =
        proxyOf(address, codec, options.restarts() == 0 ? null : lost -> restart(lost, restarts));
    if (options.restarts() > 0) {
      monitor.supervise(proxy.location);
    }
    return new SpawnedHandle<>(address, _ -> proxy);
  }

  private Optional<ActorAddress> restart(ActorAddress lost, ActorRestarts restarts) {
    if (!isOpen() || kernel.membership().now().self().incarnation() != lost.spawner()) {
      throw new RuntimeFailure.Invalid("the node that has spawned it has left the cluster");
    }
    return restarts.attempt(lost);
  }

  private void warnOfFailedRestart(ActorAddress lost, String reason) {
    warn(
        lost,
        "failed restart of " + lost.type(),
        "%s was lost, and its restart will be tried again after this failure: %s"
            .formatted(lost, reason));
  }

  private void warnOfRestart(ActorAddress lost) {
    warn(
        lost,
        "restart of " + lost,
        "%s has ended with its worker, and a new object replaces it".formatted(lost));
  }

  /** Returns the proxy for a handle that a codec has decoded. */
  ActorProxy proxyOf(ActorAddress address, UserObjectCodec codec) {
    return proxyOf(address, codec, null);
  }

  private synchronized ActorProxy proxyOf(
      ActorAddress address,
      UserObjectCodec codec,
      @Nullable Function<ActorAddress, Optional<ActorAddress>> restart) {
    var key = new Key(address.id(), codec);
    ActorProxy proxy = Optional.ofNullable(proxies.get(key)).map(WeakReference::get).orElse(null);
    if (proxy == null) {
      proxy = new ActorProxy(this, key, monitor.new Location(address, restart), () -> {});
      proxies.remove(key);
      proxies.put(key, new WeakReference<>(proxy));
    }
    return proxy;
  }

  boolean isOpen() {
    return monitor.isOpen();
  }

  void requireOpen() {
    if (!isOpen()) {
      throw new RuntimeFailure.Unavailable("the engine is closed", Duration.ofSeconds(1));
    }
  }

  /**
   * Blocks while the calls of an actor exceed their limit. A caller for which an actor may be
   * waiting has a higher limit, and waits only while the called actor replies.
   */
  void admit(CallSender called) {
    requireOpen();
    if (called.account.hasRoom(false)) {
      return;
    }
    Optional<CallingBody> body = Optional.ofNullable(BodyThreads.caller());
    boolean holdsActor = TellSenders.mayHoldActor();
    BooleanSupplier fits = () -> called.account.hasRoom(holdsActor);
    if (fits.getAsBoolean()) {
      return;
    }
    body.ifPresent(CallingBody::releaseSlot);
    // The wait ends because each of the earlier calls has a timeout.
    boolean ended =
        Polling.await(
            Duration.ofDays(30),
            POLL_INTERVAL,
            () -> fits.getAsBoolean() || (holdsActor && called.isStalled()));
    body.ifPresent(CallingBody::reclaimSlot);
    if (!ended) {
      throw new CancellationException("the waiting thread was interrupted");
    }
    if (holdsActor && called.isStalled() && !fits.getAsBoolean()) {
      throw new RuntimeFailure.Unavailable(
          "the unanswered calls of this node exceed %s MiB, a quarter of its heap; send fewer calls at once, or raise the heap"
              .formatted(budget.maxBytesOfActors() >> 20),
          Duration.ofSeconds(1));
    }
  }

  /**
   * Returns the tells of the calling thread's task, actor or program. Returns null on a thread that
   * tasks share, such as one of the common pool.
   */
  @Nullable Tells tellsOfCaller(UserObjectCodec codec) {
    Tells ofBody = TellSenders.ofCaller();
    if (ofBody != null) {
      return ofBody;
    }
    boolean shared =
        tasks.engine().submitters.isOfShippedBuild(codec)
            || (Thread.currentThread() instanceof ForkJoinWorkerThread && isOnWorker());
    return shared ? null : program.tells;
  }

  boolean hasUnansweredCalls() {
    return budget.totalBytes() > 0;
  }

  boolean isOnWorker() {
    return kernel.findService(ActorHost.class).isPresent();
  }

  /** Tests if tells of this node's own program are unanswered. */
  boolean hasUnansweredTells() {
    return program.tells.hasUnanswered();
  }

  /** Tests if a batch that was first sent at this time may be sent again. */
  boolean mayRetry(long startNanos) {
    return isOpen() || tasks.engine().shutdown.mayRetry(startNanos);
  }

  boolean hasWorkerOf(ActorAddress actor) {
    return kernel.membership().now().member(actor.worker().incarnation()).isPresent();
  }

  boolean isCalledFromItself(ActorAddress actor) {
    return kernel
        .findService(ActorHost.class)
        .filter(host -> host.isCalledFromItself(actor.id()))
        .isPresent();
  }

  void after(Duration delay, Runnable action) {
    var _ = kernel.scheduler().after(delay, action);
  }

  /** Has the actor's program print a warning, unless it repeats an earlier one. */
  void warnOfTell(ActorAddress actor, RuntimeFailure failure) {
    String text = failure.getMessage();
    String cause =
        failure instanceof RuntimeFailure.ComputationFailed thrown
            ? thrown.remoteType()
            : failure.getClass().getSimpleName();
    warn(actor, "tell to %s: %s".formatted(actor.type(), cause), text);
  }

  private void warn(ActorAddress actor, String kind, String text) {
    kernel
        .findService(TaskScopes.class)
        .ifPresentOrElse(
            worker -> worker.warnProgram(actor.program().incarnation(), kind, text),
            () -> reporter.warnOnce(text));
  }
}

package io.cusinart.core.node.programs;

import static java.util.stream.Collectors.toSet;

import io.cusinart.api.TaskId;
import io.cusinart.core.code.BuildChoice;
import io.cusinart.core.code.BuildLoader;
import io.cusinart.core.code.BuildSelector;
import io.cusinart.core.code.ClassPath;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.code.WorkerValues;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.execution.TaskScopes;
import io.cusinart.core.execution.TaskSnapshot;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.health.HealthCheck;
import io.cusinart.core.internal.names.NameHost;
import io.cusinart.core.internal.spawned.ActorHost;
import io.cusinart.core.internal.spawned.Keepers;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.ProtocolPolicy;
import io.cusinart.core.operator.debug.ChildRecorders;
import io.cusinart.core.operator.debug.HotspotCommands;
import io.cusinart.core.operator.debug.OutputSenders;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.operator.debug.StackCommands;
import io.cusinart.core.operator.debug.TaskRecorder;
import io.cusinart.core.operator.history.AttemptHistory;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.ActorHeader;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.submission.faults.FailureReporter;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The services of a worker for the programs whose tasks it runs. Thread-safe. */
public final class WorkerSupport implements TaskScopes {
  private static final long MAX_RECORDED_BYTES = 64L << 20;
  private static final int HEAP_FRACTION = 32;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final BuildLoader.Worker worker;
  private final Supplier<List<RunningAttempt>> attempts;
  private final BuildLoader builds;
  private final BuildSelector selector;
  private final OutputSenders outputs;
  private final TaskRecorder recorder;
  private final FailureReporter failures;
  private final ProgramLifecycle programs;
  private final LeftoverMonitor leftovers;
  private final Keepers keepers;
  private final ActorHost actors;
  private final NameHost names;
  private final HotspotCommands hotspots;

  /** The values of the tasks that use the worker's own classes. */
  private final WorkerValues values = new WorkerValues();

  private final AttemptHistory history = new AttemptHistory(System.nanoTime());

  /**
   * Starts the services.
   *
   * @param identities returns the identity of a client that has answered; empty without TLS
   * @param pools returns the pools of the current incarnation
   */
  public WorkerSupport(
      BuildLoader.Worker worker,
      ClassPath classPath,
      Optional<Function<PeerId, Optional<PeerIdentity>>> identities,
      Supplier<Optional<WorkerPools>> pools) {
    this.attempts = () -> pools.get().map(WorkerPools::attempts).orElse(List.of());
    KernelServices kernel = worker.kernel();
    CodeSettings settings = CodeSettings.from(kernel.config());
    this.worker = worker;
    this.failures = kernel.service(FailureReporter.class);
    this.keepers = new Keepers(kernel, new Kept());
    worker.shared().followKeepersWith(keepers::follow);
    this.builds = new BuildLoader(worker, settings, classPath, keepers::keeps);
    this.actors =
        new ActorHost(kernel.membership(), worker.codec(), kernel.maxHeapBytes(), this, keepers);
    this.names = new NameHost(kernel, actors, worker.codec(), keepers, worker.shared());
    this.programs = new ProgramLifecycle(kernel, this::endProgram);
    this.selector =
        new BuildSelector(
            new BuildSelector.Parts(
                kernel,
                settings,
                builds,
                identities.isPresent(),
                identities.orElse(_ -> Optional.empty()),
                new AuditLog()),
            classPath);
    this.outputs = new OutputSenders(kernel);
    this.recorder =
        new TaskRecorder(
            kernel.membership().now().self().id().value(),
            worker.codec(),
            new RecordedSources(kernel, worker.shared(), programs),
            Math.min(MAX_RECORDED_BYTES, kernel.maxHeapBytes() / HEAP_FRACTION));
    var _ =
        kernel
            .admin()
            .register(
                ReplayCommands.SERVICE, new ReplayCommands(recorder, attempts, builds).verbs());
    var _ = kernel.admin().register(StackCommands.SERVICE, new StackCommands(attempts).verbs());
    this.leftovers = LeftoverMonitor.start(kernel, pools, builds.remains());
    this.hotspots =
        new HotspotCommands(
            attempts, () -> kernel.findService(ChildRecorders.class), HotspotCommands.LEASE);
    var _ = kernel.admin().register(HotspotCommands.SERVICE, hotspots.verbs());
  }

  /** Returns the checks that report what tasks have left behind. */
  public List<HealthCheck> healthChecks() {
    return leftovers.healthChecks();
  }

  /**
   * Declares that no application shares this worker's process. The worker then holds a reserve of
   * file descriptors, and rejects tasks when they have used up the others.
   */
  public void ownProcess() {
    leftovers.ownProcess();
  }

  @Override
  public TaskScope open(Request.RunTask task, CallingBody body) {
    Origin origin = task.originOrNone();
    long program = origin.programOf(task.key().task());
    TaskScope.Output output = origin.output() ? outputs.of(program) : null;
    Optional<Keeper> keeper = keeperOf(origin);
    keeper.ifPresent(each -> keepers.follow(each, program));
    BuildChoice choice = selector.acquire(program, origin.build(), keeper, body);
    return new TaskScope(choice.build(), choice.missingClassAdvice(), output);
  }

  /** A call runs in the program of the called actor, which the caller's keeper does not keep. */
  private static Optional<Keeper> keeperOf(Origin origin) {
    return ActorHeader.isCall(origin.headers()) ? Optional.empty() : Keeper.in(origin.headers());
  }

  @Override
  public ProgramEnvironment environmentOf(Request.RunTask task) {
    Origin origin = task.originOrNone();
    return origin.build() == 0
        ? ProgramEnvironment.EMPTY
        : programs.environmentOf(origin.programOf(task.key().task()), keeperOf(origin));
  }

  @Override
  public PerWorker.Store perWorkerValuesOf(Request.RunTask task) {
    return values.storeOf(task.originOrNone().programOf(task.key().task()));
  }

  /** A submitter of release 15 would send the task again at once. */
  @Override
  public boolean holdsTasksWithoutCopy(TaskId task) {
    NodeManager nodes = worker.kernel().service(NodeManager.class);
    return nodes.protocolOf(task.submitter()).orElse(ProtocolPolicy.CURRENT) > 15;
  }

  @Override
  public boolean keeps(long program) {
    return keepers.keeps(program);
  }

  @Override
  public void warnProgram(long program, String kind, String text) {
    programs.warn(program, kind, text);
  }

  private void endProgram(long program) {
    actors.endProgram(program);
    names.endProgram(program);
    if (keepers.postponeEnd(program)) {
      return;
    }
    actors.forgetAnswersOf(program);
    programs.forget(program);
    builds.endProgram(program);
    worker.shared().endProgram(program);
    if (values.isUsedBy(program)) {
      Thread.ofVirtual().name("cusinart-unload").start(() -> values.endProgram(program));
    }
  }

  @Override
  public void recordFailure(TaskSnapshot task, Reply.Flaw flaw) {
    failures.countFailure();
    leftovers.onFailure(task, flaw);
    recorder.recordFailure(task, flaw);
  }

  @Override
  public void recordEnd(RunningAttempt attempt, Reply last) {
    if (history.record(attempt, last, System.nanoTime())) {
      leftovers.onSampledEnd(attempt);
    }
  }

  /** Returns the attempts that wait or run on this worker. */
  public List<RunningAttempt> attempts() {
    return attempts.get();
  }

  /** Returns the sample of the attempts that this worker has run. */
  public AttemptHistory history() {
    return history;
  }

  /** Returns the spawned actors. */
  public ActorHost actors() {
    return actors;
  }

  /** Returns the named actors. */
  public NameHost names() {
    return names;
  }

  /** Returns the shipped builds. */
  public BuildLoader builds() {
    return builds;
  }

  /**
   * Closes the {@link PerWorker} values for a planned stop, except those of programs whose tasks
   * are still running. Blocks for some seconds at most.
   */
  public void closeIdleValues() {
    Set<Long> busy = attempts.get().stream().map(RunningAttempt::program).collect(toSet());
    CompletableFuture<Boolean> closed = runWithTimeout(() -> values.closeExceptOf(busy));
    builds.closeValuesExceptOf(busy);
    closed.join();
  }

  private static CompletableFuture<Boolean> runWithTimeout(Runnable close) {
    return CompletableFuture.runAsync(close, Thread::startVirtualThread)
        .handle((_, _) -> true)
        .completeOnTimeout(false, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Closes the actors, values and builds of all programs. Blocks for some seconds at most. */
  public void close() {
    leftovers.close();
    hotspots.close();
    actors.close();
    CompletableFuture<Boolean> closed = runWithTimeout(values::close);
    builds.close();
    closed.join();
  }

  private final class Kept implements Keepers.Worker {
    @Override
    public void hold(UUID actor, Keeper keeper) {
      actors.hold(actor, keeper);
    }

    @Override
    public void endKeepers(Set<Keeper> ended) {
      actors.endKeepers(ended);
      names.endKeepers(ended);
      worker.shared().endKeepers(ended);
    }

    @Override
    public void endProgram(long program) {
      WorkerSupport.this.endProgram(program);
    }
  }
}

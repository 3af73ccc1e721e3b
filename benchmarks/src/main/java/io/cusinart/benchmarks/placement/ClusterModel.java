package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A seeded discrete-event simulation of a cluster. Submitters are the engine's own; workers, links
 * and the membership are models. Not thread-safe.
 */
final class ClusterModel {

  static final KernelSettings DEFAULTS = NodeSettings.defaults().kernel();
  static final long SWEEP_NANOS = 50 * MILLI;

  /** The time after which a silent worker is suspected. */
  static final long SUSPICION_NANOS = SECOND;

  /** The time after which a dead or draining worker is removed. */
  static final long REMOVAL_NANOS = 3 * SECOND;

  private static final long TIME_LIMIT_NANOS = 48 * 3_600 * SECOND;

  /** The crash of a worker's process, and the start of the next one. */
  record Crash(int worker, long nanos, long restartNanos) {}

  final EventClock clock;
  final List<WorkerPlan> plans;
  final List<SubmitterNode> submitters = new ArrayList<>();
  final List<JobRun> jobs = new ArrayList<>();
  final List<Crash> crashes = new ArrayList<>();
  final CpuMeter submitterCpu = new CpuMeter();
  int refusals;
  int parkedBodies;

  // The parts that a test may replace before the run.
  ExecutionSettings execution = DEFAULTS.execution();
  TaskScheduler scheduler = TaskScheduler.create(DEFAULTS.scheduling());
  Supplier<CostModel> costModels = () -> CostModel.create(DEFAULTS.scheduling());
  Supplier<RetryBudget> moveBudgets = () -> new RetryBudget(0);
  Function<Options, TaskStateMachine> stateMachines = TaskStateMachine::new;

  /** True if the programs ship their code to workers that have child JVMs. */
  boolean hasChildren;

  /** False if an input ends a worker without a crash report, so that the worker cannot name it. */
  boolean reportsCrashes = true;

  private final Map<Integer, ModelWorker> members = new TreeMap<>();
  private final Map<Integer, SubmitterNode> clients = new HashMap<>();
  private final Map<TaskId, InputRun> inputs = new HashMap<>();
  private long lastIncarnation;
  private int openPrograms;
  private boolean membersChanged;

  ClusterModel(List<WorkerPlan> plans, long seed) {
    this.plans = plans;
    this.clock = new EventClock(seed);
    clock.after(0, this::startWorkers);
  }

  /** Lets the client with this number run jobs one after the other, beginning after a delay. */
  void addProgram(int client, long delayNanos, List<JobPlan> program) {
    openPrograms++;
    clock.after(
        delayNanos,
        () ->
            runJobs(
                clients.computeIfAbsent(client, _ -> addSubmitter(++lastIncarnation, null)),
                program));
  }

  private void runJobs(SubmitterNode client, List<JobPlan> rest) {
    if (rest.isEmpty()) {
      openPrograms--;
    } else {
      new JobRun(rest.getFirst(), client, null, _ -> runJobs(client, rest.subList(1, rest.size())))
          .start();
    }
  }

  /** Runs until all programs and their nested tasks have ended. */
  ClusterModel run() {
    runUntil(() ->
        openPrograms == 0 && submitters.stream().allMatch(each -> each.tasks.tasksOut() == 0));
    return this;
  }

  /** Runs until a condition holds, for at most two simulated days. */
  void runUntil(BooleanSupplier done) {
    clock.runUntil(() -> done.getAsBoolean() || clock.nanoTime() > TIME_LIMIT_NANOS);
  }

  private void startWorkers() {
    for (int i = 0; i < plans.size(); i++) {
      if (!plans.get(i).has(WorkerPlan.Kind.DEAD, 0)) {
        startWorker(i);
      }
      for (WorkerPlan.Fault fault : plans.get(i).faults()) {
        int index = i;
        clock.after(fault.fromNanos(), () -> inject(index, fault));
      }
    }
    sweep();
  }

  private void startWorker(int index) {
    members.put(index, new ModelWorker(this, index, ++lastIncarnation));
    publishMembers();
  }

  private void inject(int index, WorkerPlan.Fault fault) {
    long nanos = fault.untilNanos() - fault.fromNanos();
    ModelWorker worker = members.get(index);
    if (worker == null) {
      if (fault.kind() == WorkerPlan.Kind.DEAD) {
        clock.after(nanos, () -> startWorker(index));
      }
      return;
    }
    switch (fault.kind()) {
      case CUT_OFF -> {
        clock.after(Math.min(nanos, SUSPICION_NANOS), () -> setState(worker, NodeState.SUSPECTED));
        clock.after(nanos, () -> setState(worker, NodeState.UP));
      }
      case DEAD -> {
        worker.kill();
        clock.after(SUSPICION_NANOS, () -> setState(worker, NodeState.SUSPECTED));
        replace(worker, REMOVAL_NANOS, nanos);
      }
      case DRAINED -> {
        setState(worker, NodeState.DRAINING);
        submitters.forEach(
            each -> each.inputsOn(worker::equals).forEach(input -> input.drainedAttempts++));
        worker.cancelAttempts(ModelAttempt::isQueued);
        clock.after(REMOVAL_NANOS / 2, () -> worker.cancelAttempts(_ -> true));
        clock.after(REMOVAL_NANOS, worker::kill);
        replace(worker, REMOVAL_NANOS, nanos);
      }
      case KILLED -> endSupervised(worker, nanos);
      case SLOW, BROKEN, HANGING, LOSSY, CRASHING -> {} // Bodies and links look these up.
    }
  }

  void crash(ModelWorker worker) {
    endSupervised(worker, clock.random().nextLong(SECOND / 10, 5 * SECOND));
  }

  /** Ends a supervised worker. Submitters learn of it after its last replies. */
  private void endSupervised(ModelWorker worker, long restartNanos) {
    worker.kill();
    long noticeNanos = 2 * worker.plan.delayNanos();
    crashes.add(new Crash(worker.index, clock.nanoTime(), clock.nanoTime() + restartNanos));
    replace(worker, noticeNanos, restartNanos);
  }

  private void replace(ModelWorker worker, long removalNanos, long restartNanos) {
    clock.after(removalNanos, () -> setState(worker, NodeState.DOWN));
    clock.after(Math.max(removalNanos, restartNanos), () -> startWorker(worker.index));
  }

  private void setState(ModelWorker worker, NodeState state) {
    worker.state = state;
    if (state == NodeState.DOWN) {
      members.remove(worker.index);
    }
    publishMembers();
  }

  /** Tells the submitters of all changes of this moment together. */
  private void publishMembers() {
    if (!membersChanged) {
      membersChanged = true;
      clock.after(
          0,
          () -> {
            membersChanged = false;
            submitters.forEach(each -> each.updateMembers(List.copyOf(members.values())));
          });
    }
  }

  private void sweep() {
    long now = clock.nanoTime();
    for (ModelWorker worker : members.values()) {
      if (worker.isAlive()) {
        worker.sweep(now);
      }
    }
    boolean fullSecond = now % SECOND == 0;
    for (SubmitterNode submitter : submitters) {
      if (fullSecond) {
        submitter.checkHealth();
      }
      if (fullSecond || submitter.tasks.tasksOut() > 0) {
        submitterCpu.run(() -> submitter.tasks.sweep(now));
      }
    }
    clock.after(SWEEP_NANOS, this::sweep);
  }

  SubmitterNode addSubmitter(long incarnation, @Nullable ModelWorker home) {
    var submitter = new SubmitterNode(this, incarnation, home);
    submitter.updateMembers(List.copyOf(members.values()));
    submitters.add(submitter);
    return submitter;
  }

  List<ModelWorker> liveWorkers() {
    return members.values().stream().filter(ModelWorker::isAlive).toList();
  }

  void register(TaskId id, InputRun input) {
    inputs.put(id, input);
  }

  InputRun inputOf(TaskId batch, int element) {
    return requireNonNull(inputs.get(Request.Elements.idOf(batch, element)));
  }

  List<InputRun> inputsOf(Request.RunTask task) {
    Request.Elements elements = task.elements();
    TaskId id = task.key().task();
    return elements == null
        ? List.of(inputOf(id, 0))
        : IntStream.range(0, elements.count())
            .mapToObj(i -> inputOf(id, elements.indexOf(i)))
            .toList();
  }

  /** Returns the inputs of all jobs that have started, nested ones included. */
  Stream<InputRun> allInputs() {
    return jobs.stream().flatMap(job -> job.inputs.stream());
  }
}

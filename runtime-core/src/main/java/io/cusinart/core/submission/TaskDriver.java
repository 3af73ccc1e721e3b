package io.cusinart.core.submission;

import io.cusinart.api.NodeState;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.AttemptPlacer.Result;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.scheduling.Decision;
import io.cusinart.core.submission.scheduling.HeldTasks;
import io.cusinart.core.submission.scheduling.HoldAdmission;
import io.cusinart.core.submission.scheduling.LateBinding;
import io.cusinart.core.submission.scheduling.TaskRequest;
import io.cusinart.core.submission.task.Attempt;
import io.cusinart.core.submission.task.TaskAction;
import io.cusinart.core.submission.task.TaskOutcome;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Performs the actions that the {@link TaskStateMachine} of a task decides on: placing, sending,
 * cancelling, ending. Thread-safe; everything happens on the calling thread, under the lock of that
 * one task.
 */
final class TaskDriver {

  private final SubmitterEnvironment environment;
  private final PendingTasks.Dependencies dependencies;
  private final AttemptPlacer placer;
  private final DispatchQueue queue;
  private final FailureMonitor failures;
  private final HedgingPolicy hedges;
  private final DeadlineAdmission deadlines;
  private final TaskInspector inspector;
  private final Consumer<PendingTask> onEnd;
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong redispatched = new AtomicLong();

  /**
   * Creates the driver of one engine's tasks.
   *
   * @param onEnd called with each task that has ended, before its caller is notified; may be called
   *     twice for a task
   */
  TaskDriver(
      PendingTasks.Dependencies dependencies,
      AttemptPlacer placer,
      DispatchQueue queue,
      FailureMonitor failures,
      TaskInspector inspector,
      Consumer<PendingTask> onEnd) {
    this.dependencies = dependencies;
    this.environment = placer.environment;
    this.placer = placer;
    this.queue = queue;
    this.failures = failures;
    this.hedges = failures.hedges();
    this.deadlines = new DeadlineAdmission(dependencies.costs());
    this.inspector = inspector;
    this.onEnd = onEnd;
  }

  /** Counts replies that came too late. */
  void countDropped(int replies) {
    dropped.addAndGet(replies);
  }

  /** Returns the number of replies dropped. */
  long dropped() {
    return dropped.get();
  }

  /** Returns the number of attempts beyond the first of each task, including hedges. */
  long redispatched() {
    return redispatched.get();
  }

  /** Applies an event to a task and performs the action that follows. */
  void applyEvent(PendingTask entry, Function<TaskStateMachine, TaskAction> event) {
    synchronized (entry) {
      perform(entry, event.apply(entry.machine), Payload.EMPTY);
    }
  }

  /** Cancels a task; returns false if it has already ended. */
  boolean cancel(PendingTask entry, Outcome.Cause by) {
    synchronized (entry) {
      boolean open = !entry.machine.hasEnded();
      if (by == Outcome.Cause.DEADLINE || entry.parentTimedOut) {
        failures.hangs().timedOut(entry);
      }
      applyEvent(entry, machine -> machine.cancel(by));
      return open;
    }
  }

  /**
   * Cancels the task if its deadline has passed. Must be called before a reply is handled, because
   * an executor abandons overdue tasks by itself, and such a reply would look like that of a
   * draining node.
   */
  void cancelIfOverdue(PendingTask entry) {
    cancelIfOverdue(entry, environment.nanoTime());
  }

  /** Cancels the task if its deadline has passed at this time. */
  void cancelIfOverdue(PendingTask entry, long nowNanos) {
    if (!entry.deadline.hasPassed(nowNanos)) {
      return;
    }
    synchronized (entry) {
      if (entry.group != null && entry.waitingFor != null && entry.wasNeverSent()) {
        String detail =
            "no worker became available within the timeout (Options.withTimeout): "
                + entry.waitingFor;
        entry.group.recordNoWorker();
        reject(entry, Outcome.Reason.NO_ELIGIBLE_NODE, detail, Duration.ofSeconds(1));
      }
      failures.deadlinePassed(entry, nowNanos);
      var _ = cancel(entry, Outcome.Cause.DEADLINE);
    }
  }

  /** Places the task at the head of the queue. Returns whether it has left its place. */
  boolean offer(HeldTasks.Head<PendingTask> head) {
    PendingTask entry = head.ticket().task();
    synchronized (entry) {
      cancelIfOverdue(entry);
      if (entry.ticket == null) {
        return true;
      }
      if (entry.machine.retryPlacement()
          instanceof TaskAction.Dispatch(int attempt, Set<Long> avoid)) {
        dispatch(entry, attempt, avoid, head.position());
      } else {
        // The task is being cancelled, or the node of its earlier attempt is trusted again.
        queue.remove(entry, environment.nanoTime());
      }
      return !head.ticket().equals(entry.ticket);
    }
  }

  /** Rejects a task that was not sent yet. */
  void reject(PendingTask entry, Outcome.Reason reason, String detail, Duration retryAfter) {
    applyEvent(entry, machine -> machine.reject(reason, detail, retryAfter));
  }

  /**
   * Moves the task away from a suspected node if its delivery allows that: immediately, or as soon
   * as the budget allows it and no interrupted connection explains the suspicion.
   */
  void nodeSuspected(PendingTask entry, long incarnation) {
    synchronized (entry) {
      // Only a suspicion of the task's own node counts, because that of another one must not clear
      // a postponed move.
      if (entry.machine.movesFrom(incarnation)) {
        boolean postponed =
            dependencies.views().interrupted().contains(incarnation)
                || !dependencies.budget().withdraw(environment.nanoTime());
        entry.postponeMoveFrom(postponed ? incarnation : 0);
        if (postponed) {
          return;
        }
      }
      entry.charges.releaseNode(incarnation, dependencies.outstanding());
      applyEvent(entry, machine -> machine.nodeSuspected(incarnation));
    }
  }

  /** Marks the task's attempts on this node as lost; later replies from the node are ignored. */
  void nodeGone(PendingTask entry, long incarnation) {
    synchronized (entry) {
      entry.charges.releaseNode(incarnation, dependencies.outstanding());
      applyEvent(entry, machine -> machine.nodeGone(incarnation));
    }
  }

  /**
   * Starts a hedge if the task is late. If the budget does not allow it, the next sweep tries
   * again.
   */
  void hedgeIfLate(PendingTask entry, long nowNanos) {
    synchronized (entry) {
      if (!IndependentRetries.applyTo(entry) && claimHedge(entry, nowNanos)) {
        int before = entry.machine.outstanding().size();
        applyEvent(entry, TaskStateMachine::startHedge);
        hedges.countStarted(entry.machine.outstanding().size() - before);
      }
    }
  }

  /** Returns whether a hedge is due, and takes it from the budget. Needs the lock of the task. */
  boolean claimHedge(PendingTask entry, long nowNanos) {
    if (!entry.timers.isLate(nowNanos) || !entry.machine.mayHedge()) {
      return false;
    }
    if (!placer.hasUntriedNode(entry)) {
      entry.machine.forgetRefusals();
      entry.timers.postponeHedge(nowNanos);
      return false;
    }
    return withdrawHedge(entry, nowNanos);
  }

  /** A worker that hangs can have more tasks than there are hedges, so these count as moves. */
  private boolean withdrawHedge(PendingTask entry, long nowNanos) {
    return hedges.withdraw(nowNanos)
        || (hedges.isEnabled()
            && (failures.isOnOutlier(entry, nowNanos) || failures.isStalled(entry, nowNanos))
            && dependencies.budget().withdraw(nowNanos));
  }

  /** Retries a move that was postponed when the node became suspected. */
  void moveIfPostponed(PendingTask entry) {
    long incarnation = entry.postponedMoveFrom();
    if (incarnation != 0 && dependencies.views().stateOf(incarnation) == NodeState.SUSPECTED) {
      nodeSuspected(entry, incarnation);
    }
  }

  /**
   * Performs an action. The caller must hold the lock of the task.
   *
   * @param result the encoded result that came with the event, or empty
   */
  void perform(PendingTask entry, TaskAction action, Payload result) {
    switch (action) {
      case TaskAction.Wait _, TaskAction.Send _ -> {}
      case TaskAction.Drop _ -> countDropped(1);
      case TaskAction.Pause pause ->
          entry.startPause(pause, environment.random(), environment.nanoTime());
      case TaskAction.Dispatch(int attempt, Set<Long> avoid) ->
          dispatch(entry, attempt, avoid, queue.positionOf(entry));
      case TaskAction.Revoke(var attempts) -> {
        long grace = dependencies.settings().cancelGrace().toNanos();
        entry.timers.startCancelGrace(grace, environment.nanoTime());
        revokeAll(entry, attempts);
      }
      case TaskAction.End(TaskOutcome outcome) -> finish(entry, outcome, result);
    }
  }

  private void dispatch(
      PendingTask entry, int attempt, Set<Long> avoid, LateBinding.Position position) {
    if (entry.machine.hasEnded() || (entry.inputs != null && !hasInputs(entry, entry.inputs))) {
      return;
    }
    if (attempt > 1 && IndependentRetries.applyTo(entry) && entry.machine.startedOrLost() > 0) {
      entry.machine.hold(); // The next sweep separates the elements.
      return;
    }
    Result placement = placer.findNode(entry, avoid, position);
    long now = environment.nanoTime();
    switch (placement) {
      case Result.Held(TaskRequest request) -> hold(entry, request, now);
      case Result.Placed(Decision.Chosen chosen, _)
          when entry.machine.mayWaitForRoom()
              && placer.avoids(entry, chosen.node().incarnation()) -> {
        queue.remove(entry, now);
        entry.machine.forgetRefusals();
        applyEvent(entry, machine -> machine.noNodeFound("the sound workers are full", true));
        entry.waitFor("a node that does not reject it", now);
      }
      case Result.Placed(Decision.Chosen chosen, ExecutorRoute route) -> {
        HeldTasks.Usage usage = queue.dispatched(entry, chosen.predictedBaseNanos(), now);
        if (entry.group != null && attempt == 1) {
          entry.group.recordDispatch();
          entry.deadline.restart(now);
        }
        if (attempt > 1 || isInTime(entry, chosen, now)) {
          send(entry, attempt, chosen, route, usage, now);
        }
      }
      case Result.NotPlaced notPlaced -> {
        queue.remove(entry, now);
        onNoNode(entry, notPlaced, now);
      }
    }
  }

  /** Returns whether the shared results of a task exist. If not, the task waits or has ended. */
  private boolean hasInputs(PendingTask entry, TaskDependencies inputs) {
    long now = environment.nanoTime();
    InputGate.State state =
        inputs.check(() -> applyEvent(entry, TaskStateMachine::retryPlacement), now);
    if (entry.machine.isHedging() && !(state instanceof InputGate.Ready)) {
      applyEvent(entry, machine -> machine.noNodeFound("an input is lost", false));
      return false;
    }
    switch (state) {
      case InputGate.Ready _ -> {
        entry.holders = inputs.holders();
        if (inputs.setWaiting(false)) {
          entry.deadline.resume(now);
          entry.waitingFor = null;
        }
      }
      case InputGate.Waiting(TaskId result) -> {
        queue.remove(entry, now);
        if (inputs.setWaiting(true)) {
          entry.deadline.stop(now);
        }
        entry.machine.hold();
        entry.awaitWorkers();
        entry.waitFor("the result of " + result, now);
      }
      case InputGate.Failed(RuntimeFailure cause) ->
          applyEvent(entry, machine -> machine.inputFailed(cause));
      case InputGate.Cancelled(Outcome.Cause by) -> cancel(entry, by);
    }
    return state instanceof InputGate.Ready;
  }

  /**
   * Holds a task, or rejects a new one of a program's {@code submit} if too many wait before it.
   */
  private void hold(PendingTask entry, TaskRequest request, long now) {
    boolean limited = entry.isNewTopLevelSubmission();
    queue.hold(entry, request, now);
    if (limited) {
      new HoldAdmission(dependencies.settings(), placer.windows)
          .check(
              dependencies.views().view(),
              request,
              entry.lane(),
              queue.ahead(entry),
              entry.deadline.leftNanos(now))
          .ifPresent(why -> reject(entry, why.reason(), why.detail(), why.retryAfter()));
    }
  }

  /** Returns whether the task can meet its deadline; rejects it if not. */
  private boolean isInTime(PendingTask entry, Decision.Chosen chosen, long now) {
    Optional<DeadlineAdmission.Rejection> rejection =
        deadlines.check(entry.task, chosen, entry.deadline.leftNanos(now), now);
    rejection.ifPresent(
        why -> reject(entry, Outcome.Reason.DEADLINE_UNREACHABLE, why.detail(), why.retryAfter()));
    return rejection.isEmpty();
  }

  private void send(
      PendingTask entry,
      int attempt,
      Decision.Chosen chosen,
      ExecutorRoute route,
      HeldTasks.@Nullable Usage usage,
      long now) {
    long incarnation = chosen.node().incarnation();
    TaskAction action = entry.machine.attemptPlaced(chosen.node().id(), incarnation);
    if (!(action instanceof TaskAction.Send)) {
      if (entry.machine.isParked()) {
        entry.waitFor("a node that does not reject it", now);
      }
      perform(entry, action, Payload.EMPTY);
      return;
    }
    Origin origin;
    try {
      origin = placer.originFor(entry, chosen);
    } catch (RuntimeFailure.Invalid tooLarge) {
      applyEvent(entry, machine -> machine.inputFailed(tooLarge));
      return;
    }
    entry.chargeAttempt(
        attempt, chosen, dependencies.outstanding(), placer.reserve(entry, chosen, usage), now);
    if (attempt > 1 && (!entry.recalled || entry.machine.startedOrLost() > 1)) {
      redispatched.incrementAndGet();
    }
    entry.timers.attemptSent(hedges.lateAfterNanos(entry.task, chosen), now);
    route.send(entry.createRequest(attempt, chosen, origin, now));
    recheckNode(entry, incarnation);
  }

  /**
   * Checks whether the node was suspected or lost between reading the view and recording the
   * attempt. The submitter actor publishes a change first and then visits all tasks, so either it
   * sees the attempt or this method sees the change.
   */
  private void recheckNode(PendingTask entry, long incarnation) {
    boolean routed = placer.routes().to(incarnation).isPresent();
    switch (routed ? dependencies.views().stateOf(incarnation) : NodeState.DOWN) {
      case SUSPECTED -> nodeSuspected(entry, incarnation);
      case DOWN -> {
        // The node had ended before the task could reach it. It counts as draining first, since the
        // task would otherwise be suspected of having ended the node.
        applyEvent(entry, machine -> machine.nodeDraining(incarnation));
        nodeGone(entry, incarnation);
        dependencies.outstanding().forget(incarnation);
        placer.windows.forget(incarnation);
      }
      case DRAINING -> applyEvent(entry, machine -> machine.nodeDraining(incarnation));
      case JOINING, UP -> {}
    }
  }

  /**
   * Lets the task wait for a node, or rejects it. If the cluster has changed since the view was
   * read, the submitter actor is about to visit all tasks and waits for the lock of this one.
   */
  private void onNoNode(PendingTask entry, Result.NotPlaced notPlaced, long now) {
    boolean mayWait =
        entry.mayWaitForFirstNode(now) || !dependencies.views().interrupted().isEmpty();
    boolean mayAppear =
        placer.hasLostItsWorkers(entry) || (mayWait && placer.mayAppear(entry, notPlaced.seen()));
    TaskAction action = entry.machine.noNodeFound(notPlaced.reason(), mayAppear);
    // If no node was found for a hedge, the task does not wait for one, because its first attempt
    // is still running.
    if (entry.machine.isParked() || action instanceof TaskAction.End) {
      entry.waitFor(notPlaced.reason(), now);
    }
    perform(entry, action, Payload.EMPTY);
  }

  private void revokeAll(PendingTask entry, List<Attempt> attempts) {
    attempts.forEach(a -> revoke(entry, a.number(), a.incarnation()));
  }

  /** Tells a node to abandon an attempt. */
  void revoke(PendingTask entry, int attempt, long incarnation) {
    var key = new AttemptKey(entry.id, attempt, incarnation);
    placer.routes().to(incarnation).ifPresent(route -> route.send(new Request.Cancel(key)));
  }

  private void finish(PendingTask entry, TaskOutcome outcome, Payload result) {
    // Cancels the remaining attempts, which would only occupy threads that other tasks need.
    revokeAll(entry, entry.machine.outstanding());
    if (entry.machine.hasEnded()) {
      onEnd.accept(entry);
    }
    entry.charges.releaseAll(dependencies.outstanding());
    long now = environment.nanoTime();
    queue.remove(entry, now);
    queue.requestDrain();
    entry.markEnded(stateOf(outcome), now);
    inspector.recordEnd(entry, outcome);
    placer.crashes.taskEnded(entry, outcome);
    Receipt receipt = entry.receipt(now);
    HangReports.addPlace(entry, receipt);
    entry.sink.ended(outcome, result, receipt);
  }

  private static String stateOf(TaskOutcome outcome) {
    return switch (outcome) {
      case TaskOutcome.Completed _ -> "completed";
      case TaskOutcome.Failed _ -> "failed";
      case TaskOutcome.Rejected _ -> "rejected";
      case TaskOutcome.Cancelled _ -> "cancelled";
      case TaskOutcome.Unknown _ -> "unknown";
    };
  }
}

package io.cusinart.core.submission;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Explanation;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Progress;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.protocol.context.MovedHeader;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.scheduling.Decision;
import io.cusinart.core.submission.scheduling.HeldTasks;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import io.cusinart.core.submission.task.TaskAction;
import io.cusinart.core.submission.task.TaskOutcome;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Flow;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A task without an outcome yet. Thread-safe: guarded by its own lock, and no thread holds the
 * locks of two tasks.
 *
 * <p>{@code sink} receives the outcome and the encoded result, if there is one. It must run user
 * code on another thread.
 */
public final class PendingTask {

  /** Receives the outcome of a task. */
  public interface Sink {

    /** Called once when the task has ended; {@code result} is empty unless it completed. */
    void ended(TaskOutcome outcome, Payload result, Receipt receipt);
  }

  /**
   * The terms on which a task is submitted. Immutable.
   *
   * @param group the job that the task belongs to, if any
   * @param depth 0 for a task of a program, else one more than the depth of its parent
   * @param holders the nodes that have the task's data, which it prefers
   * @param inputs the shared results that the task waits for, if any; the caller closes the gate
   *     when the task has ended
   */
  public record Terms(
      @Nullable TaskGroup group,
      int depth,
      Set<NodeId> holders,
      @Nullable InputGate inputs,
      Start start) {

    /** The terms of a program's single task without located data. */
    public static final Terms PLAIN = new Terms(null, 0, Set.of(), null, Start.NORMAL);
  }

  /** The way in which a task gets its first worker. */
  public enum Start {
    /** The task waits for a worker with capacity, and is rejected if there is no worker. */
    NORMAL,
    /** The task is sent even to a worker without capacity. */
    IMMEDIATE,
    /** The task waits for a worker even if there is none. */
    AWAITING_WORKERS,
    /** The task is a part of a batch that a worker has returned. */
    RECALLED
  }

  /** Gives the outcome of a batch to the elements that have none of their own. */
  private record BatchEnd(TaskId id, TaskBatch batch) implements Sink {
    @Override
    public void ended(TaskOutcome outcome, Payload result, Receipt receipt) {
      batch.end(outcome, new TaskBatch.Receipts(id, receipt.attempts(), receipt.elapsed()));
    }
  }

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long MAX_WAIT_FOR_FIRST_NODE_NANOS = 10_000_000_000L;

  /**
   * Maximum number of placements kept for explanations. Beyond it, the oldest and the newest
   * remain.
   */
  static final int MAX_DECISIONS = 16;

  final TaskId id;
  final EncodedTask task;
  final TaskStateMachine machine;
  final Sink sink;
  final @Nullable TaskBatch batch;
  final long submittedNanos;
  final TaskDeadline deadline;
  final TaskTimers timers = new TaskTimers();
  final Charges charges = new Charges();

  /** The job that the task belongs to, if any. */
  final @Nullable TaskGroup group;

  /** The nodes that have the data of the input; empty if it has none. */
  Set<NodeId> holders;

  /** The shared results that the task depends on, if any. */
  final @Nullable TaskDependencies inputs;

  /** True if the task is sent even to a worker without capacity. */
  final boolean immediate;

  /** The place in the {@link DispatchQueue} while the task is held. */
  HeldTasks.@Nullable Ticket<PendingTask> ticket;

  boolean wasHeld;

  /** True once the task was recalled from a worker, after which its prediction is not trusted. */
  boolean recalled;

  /** The place at which an attempt was when it timed out. */
  Reply.@Nullable Located placeAtTimeout;

  volatile boolean parentTimedOut;

  /** True if the submitter, and not the program, has asked for a child JVM. */
  boolean sentAsSuspect;

  private int recallRequestedFor;
  private List<PendingTask> parts = List.of();

  private final List<Decision.Chosen> decisions = new ArrayList<>(1);
  @Nullable String waitingFor;
  private @Nullable String outcome;

  /** Created for the first report or subscriber, since most tasks have neither. */
  private @Nullable ProgressPublisher progress;

  private long endedNanos;
  private long postponedMoveFrom;
  private final int depth;

  /** Creates a batch. */
  static PendingTask of(
      TaskId id,
      EncodedTask task,
      Terms terms,
      TaskStateMachine machine,
      TaskBatch batch,
      long nowNanos) {
    return new PendingTask(id, task, terms, machine, new BatchEnd(id, batch), nowNanos);
  }

  PendingTask(
      TaskId id,
      EncodedTask task,
      Terms terms,
      TaskStateMachine machine,
      Sink sink,
      long nowNanos) {
    this.id = id;
    this.task = task;
    this.machine = machine;
    this.sink = sink;
    this.batch = sink instanceof BatchEnd end ? end.batch() : null;
    this.submittedNanos = nowNanos;
    this.deadline = new TaskDeadline(task.options().timeout(), nowNanos);
    this.group = terms.group();
    this.depth = terms.depth();
    this.holders = terms.holders();
    this.inputs = terms.inputs() == null ? null : new TaskDependencies(terms.inputs(), holders);
    this.immediate = terms.start() == Start.IMMEDIATE;
    this.wasHeld = terms.start() == Start.AWAITING_WORKERS;
    this.recalled = terms.start() == Start.RECALLED;
  }

  /** Returns the id of the task, or of the first element of a batch. */
  public TaskId id() {
    return id;
  }

  /** Lets the task wait for a worker even if there is none. */
  void awaitWorkers() {
    wasHeld = true;
  }

  /** Returns the size of the task's requests. */
  int requestBytes() {
    return task.encodedBytes() + (inputs == null ? 0 : inputs.requestBytes());
  }

  /** Returns null unless a worker has lacked a copy for a task of this job. */
  @Nullable CopyCredits copyCredits() {
    return group == null ? null : group.copyCredits;
  }

  boolean wasNeverSent() {
    return decisions.isEmpty();
  }

  /** Returns whether a program has just submitted this task on its own, outside a job. */
  boolean isNewTopLevelSubmission() {
    return group == null && depth == 0 && !wasHeld && wasNeverSent();
  }

  /**
   * A task that may crash its node runs apart from other such tasks, while that idles no thread.
   * Shipped code need not, because its workers usually have child JVMs.
   */
  WorkerWindows.Lane lane() {
    boolean suspect =
        group != null && machine.mayHaveKilledNode() && group.hasUnsentTasks() && !task.isShipped();
    return new WorkerWindows.Lane(
        task.cost().blocking(), depth, suspect || machine.blame().diedOfHeap());
  }

  void startHold(HeldTasks.Ticket<PendingTask> newTicket, long nowNanos) {
    ticket = newTicket;
    timers.startRetryInterval(nowNanos);
    wasHeld = true;
    waitingFor = "a worker with a free thread";
    if (group != null) {
      deadline.stop(nowNanos);
    }
  }

  /** Returns the place that the task had in the queue, or null if it was not held. */
  HeldTasks.@Nullable Ticket<PendingTask> endHold(long nowNanos) {
    HeldTasks.Ticket<PendingTask> last = ticket;
    if (last != null) {
      ticket = null;
      waitingFor = null;
      deadline.resume(nowNanos);
    }
    return last;
  }

  /** Returns whether the attempt may be recalled, which is tried only once. */
  boolean mayRecall(int attempt) {
    return !immediate
        && recallRequestedFor != attempt
        && (batch == null ? !machine.isCancelled() : maySplit());
  }

  /** Returns whether no other attempt may have run the elements that a worker returns. */
  boolean maySplit() {
    return batch != null && !machine.isCancelled() && machine.startedOrLost() == 1;
  }

  void recallRequested(int attempt) {
    recallRequestedFor = attempt;
  }

  /** Returns the terms of the batches that are split off this one. */
  Terms termsOfParts() {
    return new Terms(group, depth, holders, inputs == null ? null : inputs.gate, Start.RECALLED);
  }

  /** Makes a new task continue the attempts of the batch that it was an element of. */
  void continueAfter(PendingTask whole) {
    machine.copyAttempts(whole.machine);
    decisions.addAll(whole.decisions);
    recalled = whole.recalled;
  }

  /** Counts the workers that have died with an ended task against this one, which repeats it. */
  public void inheritLoss(PendingTask ended) {
    ended.parts().forEach(this::inheritLoss);
    synchronized (ended) {
      machine.blame().inheritDeaths(ended.machine.blame());
    }
  }

  /** Adds batches that were split off this one, and are cancelled with it. */
  void addParts(List<PendingTask> more) {
    parts = Stream.concat(parts.stream(), more.stream()).toList();
  }

  synchronized List<PendingTask> parts() {
    return parts;
  }

  /**
   * Returns the origin of an attempt on this node, with the locations of the task's inputs.
   *
   * @throws RuntimeFailure.Invalid if they are too large
   */
  @Nullable Origin originFor(NodeInfo node) {
    return inputs == null
        ? task.origin()
        : Objects.requireNonNullElse(task.origin(), Origin.NONE).withInputs(inputs.locate(node));
  }

  synchronized Request.RunTask createRequest(
      int attempt, Decision.Chosen chosen, @Nullable Origin origin, long nowNanos) {
    Request.@Nullable Elements elements = batch == null ? null : batch.assignTo(attempt);
    return new Request.RunTask(
        new AttemptKey(id, attempt, chosen.node().incarnation()),
        Math.max(0, deadline.leftNanos(nowNanos)),
        chosen.queuedRunNanos(),
        task.cost().blocking(),
        task.options().priority(),
        task.computation(),
        elements == null ? task.input() : TaskBatch.inputsOf(elements, task.input()),
        elements,
        depth,
        attempt > 1 && machine.startedOrLost() == 1 ? markAsMoved(origin) : origin,
        task.cost().memoryBytes());
  }

  private Origin markAsMoved(@Nullable Origin origin) {
    Origin base = Objects.requireNonNullElse(origin, Origin.NONE);
    return base.withHeaders(MovedHeader.addTo(base.headers(), id));
  }

  synchronized void chargeAttempt(
      int attempt,
      Decision.Chosen decision,
      OutstandingWork work,
      WorkerWindows.Reservation reservation,
      long nowNanos) {
    if (decisions.size() == MAX_DECISIONS) {
      // Drops a placement from the middle of the list. A task that all nodes reject is placed again
      // and again until its deadline, and each placement keeps a cluster view in memory.
      decisions.remove(MAX_DECISIONS / 2);
    }
    decisions.add(decision);
    waitingFor = null;
    // Blocking tasks do not occupy the cpu pool, so only their number counts and not their run
    // time.
    long nanos = task.cost().blocking() ? 0 : Math.max(1, decision.predictedRunNanos());
    charges.add(
        new Charge(attempt, decision.node().incarnation(), nanos, nowNanos, reservation), work);
  }

  synchronized void waitFor(String what, long nowNanos) {
    waitingFor = what;
    timers.startRetryInterval(nowNanos);
  }

  /** Returns whether it is time to place a task without a node again. */
  boolean retryDue(long nowNanos) {
    return outcome == null && ticket == null && waitingFor != null && timers.retryDue(nowNanos);
  }

  /**
   * Returns whether a task that was never placed may still wait for a suspected or joining node.
   */
  boolean mayWaitForFirstNode(long nowNanos) {
    return nowNanos - submittedNanos < MAX_WAIT_FOR_FIRST_NODE_NANOS;
  }

  synchronized void startPause(TaskAction.Pause pause, RandomGenerator random, long nowNanos) {
    long nanos = RetryDelay.nanosOf(pause, random);
    waitFor(
        String.format(
            Locale.ROOT,
            "the next attempt in %d ms, after %s",
            nanos / NANOS_PER_MILLI,
            pause.why()),
        nowNanos);
    timers.startBackoff(nanos, nowNanos);
  }

  /**
   * Records that the task must move away from a suspected node as soon as the budget allows it; 0
   * clears the record.
   */
  synchronized void postponeMoveFrom(long incarnation) {
    postponedMoveFrom = incarnation;
  }

  /** Returns the suspected node from which the task waits to be moved, or 0. */
  synchronized long postponedMoveFrom() {
    return outcome == null ? postponedMoveFrom : 0;
  }

  synchronized boolean hasEnded() {
    return machine.hasEnded();
  }

  synchronized void recordProgress(AttemptKey key, double fraction, String note, NodeId node) {
    if (fraction > 0 || !machine.noteReported(key.number(), key.incarnation(), note)) {
      progress().publish(new Progress(fraction, note, node, key.number()));
    }
  }

  /**
   * Subscribes to the progress of the task. A subscriber first receives the latest report, if any.
   */
  public synchronized void subscribe(Flow.Subscriber<? super Progress> subscriber) {
    progress().subscribe(subscriber);
  }

  private ProgressPublisher progress() {
    ProgressPublisher publisher = progress;
    if (publisher == null) {
      publisher = new ProgressPublisher();
      progress = publisher;
      if (outcome != null) {
        publisher.close();
      }
    }
    return publisher;
  }

  synchronized void markEnded(String newOutcome, long nowNanos) {
    outcome = newOutcome;
    endedNanos = nowNanos;
    if (progress != null) {
      progress.close();
    }
  }

  synchronized Receipt receipt(long nowNanos) {
    return new Receipt(
        id,
        HangReports.attemptsOf(machine, placeAtTimeout),
        Duration.ofNanos(nowNanos - submittedNanos));
  }

  /** Returns the data from which the receipts of a batch's elements are made. */
  synchronized TaskBatch.Receipts elementReceipts(long nowNanos) {
    return new TaskBatch.Receipts(
        id,
        HangReports.attemptsOf(machine, placeAtTimeout),
        Duration.ofNanos(nowNanos - submittedNanos));
  }

  /** Records that the cancellation that follows is due to the timeout of the task's parent. */
  public void recordTimeoutOfParent() {
    parentTimedOut = true;
  }

  /** Explains the placements of the task to its caller. */
  public synchronized Explanation explain() {
    String state = outcome == null ? machine.state() : outcome;
    return TaskTrace.explain(
        id, state, task.cost(), List.copyOf(decisions), waitingFor, fetchedBytes());
  }

  private long fetchedBytes() {
    return inputs == null ? TaskTrace.NO_INPUTS : inputs.fetchedBytes();
  }

  /** Returns a summary for operators. */
  synchronized PendingTaskSummary summarize(long nowNanos) {
    List<Receipt.Attempt> attempts = machine.receipt();
    return new PendingTaskSummary(
        id.toString(),
        task.name(),
        machine.state(),
        attempts.isEmpty() ? "" : attempts.getLast().node().value(),
        (nowNanos - submittedNanos) / 1_000_000,
        attempts.size(),
        task.outcomes(),
        progress == null ? "" : progress.describe(machine.outstanding()));
  }

  /** Returns a trace for operators. */
  synchronized TaskTrace trace(long nowNanos) {
    return new TaskTrace(
        explain(),
        HangReports.attemptsOf(machine, placeAtTimeout),
        Duration.ofNanos(nowNanos - submittedNanos),
        task.firstInput());
  }

  /** Returns the data that is kept of a completed task, which does not include its input. */
  synchronized CompletedTaskHistory.CompletedTask toHistory() {
    TaskId first = id;
    String state = outcome == null ? machine.state() : outcome;
    ComputationCost cost = task.cost();
    String lastWait = waitingFor;
    TaskStateMachine over = machine;
    Reply.Located place = placeAtTimeout;
    // The list need not be copied, because it no longer changes.
    List<Decision.Chosen> made = decisions;
    long fetched = fetchedBytes();
    long elapsedNanos = endedNanos - submittedNanos;
    String input = task.origin() == null ? "" : JobInput.textIn(task.origin().headers());
    return new CompletedTaskHistory.CompletedTask(
        first,
        task.outcomes(),
        () ->
            new TaskTrace(
                TaskTrace.explain(first, state, cost, made, lastWait, fetched),
                HangReports.attemptsOf(over, place),
                Duration.ofNanos(elapsedNanos),
                JobInput.parse(input)));
  }
}

package io.cusinart.benchmarks.placement;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.EncodedTask;
import io.cusinart.core.submission.PendingTask;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.TaskBatch;
import io.cusinart.core.submission.TaskGroup;
import io.cusinart.core.submission.placement.AdaptiveBatchSize;
import io.cusinart.core.submission.placement.JobWindow;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The caller of a simulated job. It submits the inputs, within the engine's windows and in batches
 * of its sizes but without encoding them, and records their outcomes. Not thread-safe.
 */
final class JobRun implements TaskBatch.Sink {

  final JobPlan plan;
  final SubmitterNode submitter;
  final List<InputRun> inputs;
  final long startedNanos;
  final int depth;
  final long program;
  @Nullable InputRun firstFailure;
  private final ClusterModel cluster;
  private final PendingTasks tasks;
  private final PendingTask.Terms terms;
  private final Consumer<JobRun> onEnd;
  private final AdaptiveBatchSize batchSize = new AdaptiveBatchSize();
  private final Runnable wake = this::scheduleRead;

  /** The last input of each task or batch in flight. */
  private final Set<InputRun> inFlight = new HashSet<>();

  /** The batches and the pending single tasks, by id. Ended tasks would fill the heap. */
  private final SequencedMap<TaskId, PendingTask> submitted = new LinkedHashMap<>();

  private int read;
  private int ended;
  private boolean readScheduled;
  private boolean finished;

  private boolean cancelled;

  /** Creates the job of a program, or of the task {@code parent}. */
  JobRun(
      JobPlan plan,
      SubmitterNode submitter,
      @Nullable ModelAttempt parent,
      Consumer<JobRun> onEnd) {
    this.plan = plan;
    this.submitter = submitter;
    this.onEnd = onEnd;
    this.cluster = submitter.cluster;
    this.tasks = submitter.tasks;
    this.startedNanos = cluster.clock.nanoTime();
    this.depth = parent == null ? 0 : parent.depth() + 1;
    this.program = parent == null ? submitter.incarnation : parent.program();
    TaskGroup group = plan.kind() == null ? null : new TaskGroup(plan.kind());
    this.terms = new PendingTask.Terms(group, depth, Set.of(), null, PendingTask.Start.NORMAL);
    this.inputs = plan.inputs().stream().map(input -> new InputRun(this, input)).toList();
  }

  void start() {
    cluster.jobs.add(this);
    cluster.submitterCpu.run(this::readInputs);
  }

  void cancel() {
    cancelled = true;
    List.copyOf(submitted.reversed().values())
        .forEach(task -> tasks.cancel(task, Outcome.Cause.CALLER));
  }

  boolean isCancelled() {
    return cancelled;
  }

  private void readInputs() {
    readScheduled = false;
    if (firstFailure != null && !cancelled && plan.kind() == TaskGroup.Kind.MAP_ALL) {
      cancel();
    }
    while (!cancelled && read < inputs.size()) {
      JobWindow window = tasks.jobWindows().window(inputs.get(read).plan.cost().blocking(), wake);
      int capacity = plan.kind() == TaskGroup.Kind.STREAM ? window.streamInputs() : window.inputs();
      if (inFlight.size() >= window.batches() || read - ended >= capacity || !engineHasRoom()) {
        break;
      }
      int from = read;
      read += sizeOfNextBatch(capacity);
      submit(inputs.subList(from, read));
    }
    tasks.requestDispatch();
    if (ended == read && !readScheduled) {
      finished = true;
      tasks.jobWindows().removeWaiter(wake);
      onEnd.accept(this);
    }
  }

  /** A program's calls of {@code submit} do not wait, and a job may always have one batch. */
  private boolean engineHasRoom() {
    return plan.kind() == null || ended == read || tasks.hasCapacity(wake);
  }

  private void scheduleRead() {
    if (!readScheduled && !finished) {
      readScheduled = true;
      submitter.runAfter(0, this::readInputs);
    }
  }

  private int sizeOfNextBatch(int capacity) {
    JobPlan.Input first = inputs.get(read).plan;
    TaskGroup group = terms.group();
    boolean alone =
        group == null
            || group.awaitsFirstResult()
            || first.cost().blocking()
            || first.payload().size() != 1;
    long nanos = alone ? 0 : tasks.learnedNanos(plan.computation(), 1, first.cost());
    int limit = batchSize.limit(nanos, capacity, tasks.processors());
    int count = 1;
    while (count < limit
        && read + count < inputs.size()
        && inputs.get(read + count).plan.cost().equals(first.cost())) {
      count++;
    }
    if (count == limit) {
      batchSize.recordFullBatch();
    }
    return count;
  }

  private void submit(List<InputRun> batch) {
    InputRun first = batch.getFirst();
    int elements = batch.size() == 1 ? 0 : batch.size();
    // In a batch, each zero byte is an empty element.
    Payload payload = elements == 0 ? first.plan.payload() : new Payload(new byte[elements]);
    var task =
        new EncodedTask(
            plan.computation(),
            Payload.EMPTY,
            payload,
            first.plan.cost(),
            plan.options(),
            elements,
            cluster.hasChildren ? new Origin(program, 1, false, null) : null);
    PendingTask entry =
        task.isBatch()
            ? tasks.createBatch(task, terms, new TaskBatch(new PendingElements(elements), this))
            : tasks.createTask(tasks.nextId(task), task, terms, this::endTask);
    for (int i = 0; i < batch.size(); i++) {
      cluster.register(Request.Elements.idOf(entry.id(), i), batch.get(i));
    }
    inFlight.add(batch.getLast());
    submitted.put(entry.id(), entry);
    if (plan.kind() == null && depth == 0) {
      tasks.submitOrReject(entry);
    } else {
      tasks.submit(entry);
    }
  }

  @Override
  public void elementsEnded(
      TaskBatch.ElementResults reply, TaskBatch.Receipts completed, TaskBatch.Receipts failed) {
    byte[] slots = reply.results().values().bytes();
    var flaws = reply.results().flaws().iterator();
    int offset = 0;
    for (int element : reply.elements()) {
      TaskOutcome outcome =
          slots[offset] == 0
              ? new TaskOutcome.Failed(flaws.next().undecodedFailure(reply.node()))
              : new TaskOutcome.Completed();
      offset += 1 + slots[offset];
      if (element != PendingElements.LATE) {
        endInput(cluster.inputOf(completed.first(), element), outcome);
      }
    }
  }

  @Override
  public void ended(TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {
    for (int element : elements) {
      endInput(cluster.inputOf(receipts.first(), element), outcome);
    }
  }

  private void endTask(TaskOutcome outcome, Payload unused, Receipt receipt) {
    submitted.remove(receipt.task());
    endInput(cluster.inputOf(receipt.task(), 0), outcome);
  }

  private void endInput(InputRun input, TaskOutcome outcome) {
    if (input.outcome != null) {
      throw new IllegalStateException("a second outcome, %s, for %s".formatted(outcome, input));
    }
    input.outcome = outcome;
    input.endedNanos = cluster.clock.nanoTime();
    inFlight.remove(input);
    ended++;
    if (firstFailure == null && !input.isCompleted()) {
      firstFailure = input;
    }
    scheduleRead();
  }

  int endedInputs() {
    return ended;
  }
}

package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;

import io.cusinart.api.Priority;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.submission.placement.PoolRules;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An attempt of a task or batch on a simulated worker. Not thread-safe. */
final class ModelAttempt implements PoolRules.Task {

  private static final long MIN_RUN_NANOS = 50_000;
  private static final long SEND_INTERVAL_NANOS = 5 * MILLI;

  private enum Phase {
    QUEUED,
    RUNNING,
    PARKED,
    ENDED
  }

  final Request.RunTask task;
  private final ModelLink link;
  private final ModelWorker worker;
  private final EventClock clock;
  private final PoolRules<ModelAttempt> pool;
  private final long arrivedNanos;
  private final boolean inChild;

  // The results that are not sent yet, in the format of a batch: the slot of a failure is empty.
  private final ByteArrayOutputStream slots = new ByteArrayOutputStream();
  private final List<Reply.Flaw> flaws = new ArrayList<>();

  private List<InputRun> inputs;
  private Phase phase = Phase.QUEUED;
  private @Nullable JobRun nested;
  private int position;
  private int sent;
  private long startedNanos;
  private long sentNanos;
  private long waitedNanos;

  ModelAttempt(Request.RunTask task, ModelLink link, PoolRules<ModelAttempt> pool) {
    this.task = task;
    this.link = link;
    this.pool = pool;
    this.worker = link.worker;
    this.clock = worker.cluster.clock;
    this.inputs = worker.cluster.inputsOf(task);
    this.arrivedNanos = clock.nanoTime();
    this.inChild =
        worker.cluster.hasChildren && IsolationHeaders.seeksChild(task.originOrNone().headers());
  }

  @Override
  public Priority priority() {
    return task.priority();
  }

  @Override
  public long predictedNanos() {
    return task.predictedNanos();
  }

  @Override
  public long program() {
    return inputs.getFirst().job.program;
  }

  @Override
  public int depth() {
    return task.depth();
  }

  boolean isQueued() {
    return phase == Phase.QUEUED;
  }

  boolean isParked() {
    return phase == Phase.PARKED;
  }

  boolean isOverdue(long nowNanos) {
    return nowNanos - arrivedNanos >= task.remainingNanos();
  }

  private boolean isRunning() {
    return phase == Phase.RUNNING && worker.isAlive();
  }

  void start() {
    if (!worker.hasMemory(task.memoryBytes())) {
      clock.after(ClusterModel.SWEEP_NANOS, this::startIfQueued);
      return;
    }
    phase = Phase.RUNNING;
    startedNanos = clock.nanoTime();
    sentNanos = startedNanos;
    if (task.key().number() > 1 && !inChild) {
      link.reply(new Reply.Reported(task.key(), 0, ""));
    }
    startBody();
  }

  private void startIfQueued() {
    if (isQueued() && worker.isAlive()) {
      start();
    }
  }

  private void startBody() {
    long now = clock.nanoTime();
    InputRun input = inputs.get(position);
    input.starts.add(new InputRun.Start(worker.index, now, now - arrivedNanos));
    JobPlan children = input.plan.nested();
    if (worker.plan.has(WorkerPlan.Kind.HANGING, now)) {
      input.harmed = true;
      phase = Phase.PARKED;
      worker.cluster.parkedBodies++;
    } else if (worker.plan.has(WorkerPlan.Kind.BROKEN, now)) {
      input.harmed = true;
      runBody(0, JobPlan.End.THROWS);
    } else if (worker.plan.has(WorkerPlan.Kind.CRASHING, now)) {
      runBody(0, JobPlan.End.CRASHES);
    } else if (children == null) {
      runBody(worker.startRun(input), input.plan.end());
    } else {
      pool.setWaiting(this, true);
      nested = new JobRun(children, worker.submitter(), this, this::resumeAfter);
      nested.start();
    }
  }

  private void resumeAfter(JobRun children) {
    if (isRunning()) {
      nested = null;
      waitedNanos += clock.nanoTime() - children.startedNanos;
      pool.setWaiting(this, false);
      InputRun input = inputs.get(position);
      boolean complete = children.inputs.stream().allMatch(InputRun::isCompleted);
      runBody(worker.startRun(input), complete ? input.plan.end() : JobPlan.End.THROWS);
    }
  }

  private void runBody(long nanos, JobPlan.End end) {
    long waitNanos = inChild ? worker.takeChild() : 0;
    if (inChild && position == 0 && task.key().number() > 1) {
      clock.after(
          waitNanos,
          () -> {
            if (isRunning()) {
              link.reply(new Reply.Reported(task.key(), 0, FailureKind.CHILD_NOTE));
            }
          });
    }
    clock.after(
        Math.max(nanos, MIN_RUN_NANOS) + waitNanos,
        () -> {
          if (isRunning() && end == JobPlan.End.CRASHES && !inChild) {
            crashWorker();
          } else if (isRunning()) {
            addResult(end);
            continueBatch();
            worker.startTasks();
          }
        });
  }

  private void crashWorker() {
    if (worker.cluster.hasChildren && worker.cluster.reportsCrashes) {
      link.reply(new Reply.Reported(task.key(), 0, FailureKind.CRASH_NOTE));
    }
    worker.cluster.crash(worker);
  }

  private void addResult(JobPlan.End end) {
    InputRun input = inputs.get(position);
    boolean unavailable = end == JobPlan.End.UNAVAILABLE_ONCE && !input.threw;
    if (inChild && end != JobPlan.End.CRASHES) {
      worker.releaseChild();
    }
    if (unavailable || end == JobPlan.End.THROWS || end == JobPlan.End.CRASHES) {
      Class<?> type = end == JobPlan.End.CRASHES ? VirtualMachineError.class : IOException.class;
      if (position == 0 && input.job.plan.options().retryFailures()) {
        recall(); // As a real worker does, so that the retry does not wait for the batch.
      }
      input.threw = true;
      slots.write(0);
      flaws.add(
          unavailable
              ? new Reply.Flaw("Unavailable", "", "", MILLI, position)
              : new Reply.Flaw(type.getName(), "", ""));
    } else {
      input.returned = true;
      slots.writeBytes(new byte[] {1, 0});
    }
    position++;
  }

  private void continueBatch() {
    if (position == inputs.size()) {
      leavePool();
      link.reply(lastReply());
      return;
    }
    if (clock.nanoTime() - sentNanos >= SEND_INTERVAL_NANOS) {
      sendResults(timing());
    }
    startBody();
  }

  private Reply lastReply() {
    if (task.elements() != null) {
      return new Reply.Finished(task.key(), takeResults(), timing(), worker.sampleLoad());
    }
    if (flaws.isEmpty()) {
      return new Reply.Completed(task.key(), Payload.EMPTY, timing(), worker.sampleLoad());
    }
    Reply.Flaw flaw = flaws.getFirst();
    return new Reply.Threw(task.key(), flaw.type(), "", "", timing(), flaw.retryAfterNanos());
  }

  private void sendResults(Reply.Timing timing) {
    if (position > sent) {
      link.reply(new Reply.Partial(task.key(), takeResults(), timing));
    }
  }

  private Reply.Results takeResults() {
    var results = new Reply.Results(sent, position - sent, new Payload(slots.toByteArray()), flaws);
    slots.reset();
    flaws.clear();
    sent = position;
    sentNanos = clock.nanoTime();
    return results;
  }

  private Reply.Timing timing() {
    return new Reply.Timing(
        startedNanos - arrivedNanos, clock.nanoTime() - startedNanos, 0, waitedNanos);
  }

  /** Returns the attempt if it is queued, and otherwise the elements that have not started. */
  void recall() {
    if (isQueued()) {
      leavePool();
      link.reply(new Reply.Recalled(task.key(), 0));
    } else if (position + 1 < inputs.size()) {
      inputs = inputs.subList(0, position + 1);
      link.reply(new Reply.Recalled(task.key(), inputs.size()));
    }
    sendResults(new Reply.Timing(0, 0));
  }

  void cancel() {
    boolean started = !isQueued();
    if (nested != null) {
      nested.cancel();
      pool.setWaiting(this, false);
    }
    sendResults(timing());
    leavePool();
    link.reply(new Reply.GivenUp(task.key(), started));
  }

  private void leavePool() {
    if (!pool.remove(this)) {
      pool.endTask(this, timing().costNanos());
    }
    worker.cluster.parkedBodies -= isParked() ? 1 : 0;
    phase = Phase.ENDED;
    worker.forget(task.key());
  }
}

package io.cusinart.core.execution;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.execution.isolation.ChildJvms.Place;
import io.cusinart.core.execution.isolation.SuspectPolicy;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.protocol.context.IsolationHeaders.Suspected;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.placement.FailureKind;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs an attempt in {@link ChildJvms}, in place of its body. The worker decodes nothing, because
 * that would run the user's code. A batch is run by an {@link IsolatedBatch}. The worker itself
 * runs an input if its {@link SuspectPolicy} says so. The public methods are thread-safe.
 */
final class IsolatedAttempt implements ChildJvms.Attempt {
  private static final String NO_CHILDREN =
      "Isolated tasks run in the JVM of their worker, because only the workers of the cusinart command have child JVMs";

  private static final String CHILD_REQUIRED =
      "two workers have died with the task, and no child JVM can run it here";

  private final TaskAttempt attempt;
  private final Request.RunTask task;
  private final TaskScope scope;
  private final @Nullable SuspectPolicy suspect;
  private volatile @Nullable Place place;
  private final InputClock inputClock = new InputClock();
  private volatile Map<TaskId, String> failedInput = Map.of();
  private volatile boolean inChild;
  private volatile boolean delegated;
  private boolean beganInWorker;
  private boolean reportedToWorker;

  // Guarded by this object.
  private long childNanos;
  private StateToken writes = StateToken.NONE;

  IsolatedAttempt(TaskAttempt attempt, TaskScope scope) {
    this.attempt = attempt;
    this.task = attempt.task();
    this.scope = scope;
    Suspected reason = Suspected.in(task.originOrNone().headers());
    this.suspect = reason == null ? null : new SuspectPolicy(reason);
  }

  @Override
  public ChildJvms.@Nullable Build build() {
    TaskScope.Build build = scope.build();
    return build == null ? null : new ChildJvms.Build(build.loader(), build.unloaded());
  }

  @Override
  public BiConsumer<Boolean, String> output() {
    TaskScope.Output output = scope.output();
    return output == null ? (_, _) -> {} : output::print;
  }

  @Override
  public void setWaiting(boolean waiting) {
    if (waiting) {
      attempt.releaseSlot();
    } else {
      attempt.reclaimSlot();
    }
  }

  @Override
  public void checkWait() {
    if (suspect != null && !suspect.mayWait(System.nanoTime())) {
      throw new RuntimeFailure.Invalid("no child JVM is free");
    }
  }

  /**
   * Gives up a suspected task that has asked its child JVM for an object of the worker. The task
   * must not go on, because it could catch the failure, and return or write something else.
   */
  void onMissingService() {
    if (inChild && suspect != null && suspect.isRepeatable()) {
      var _ = attempt.abandon();
      throw new LinkageError("the task needs an object of its worker, and is given up here");
    }
  }

  /** The wait for the first child does not count as run time. */
  @Override
  public void onStarted(Place child) {
    if (place == null) {
      attempt.restartClock();
      if (suspect != null && attempt.attempt() > 1) {
        attempt.replies.reportStart(new Reply.Reported(task.key(), 0, FailureKind.CHILD_NOTE));
      }
    }
    place = child;
    inputClock.start(System.nanoTime());
  }

  @Override
  public void onDecoded(Class<?> type, String name) {
    attempt.body().setComputation(type, name);
    inputClock.start(System.nanoTime());
  }

  @Override
  public void onInputFailed(TaskId failed, String text) {
    failedInput = Map.of(failed, text);
  }

  /** Returns the text of an input, if it is the last one that a child has described. */
  Optional<String> textOf(TaskId input) {
    return Optional.ofNullable(failedInput.get(input));
  }

  @Override
  public void onLocated(Reply.Located located) {
    new AttemptLocator(attempt).report(located.frames().lines().toList(), located.timedOut());
  }

  /** Records that the computation is known. A child tells its worker once, outside the run time. */
  void recordStart() {
    if (!reportedToWorker) {
      attempt.context().services().scopes().get().recordStart(new RunningAttempt(attempt));
      if (inChild) {
        reportedToWorker = true;
        attempt.restartClock();
      }
    }
  }

  Optional<Place> place() {
    return Optional.ofNullable(place);
  }

  /** Tests if the attempt passes its inputs to child JVMs. */
  boolean isDelegated() {
    return delegated;
  }

  InputClock inputClock() {
    return inputClock;
  }

  /** Returns the last reply of the attempt; empty if this JVM must run all of it. */
  Optional<Reply> run() {
    Optional<Reply> last = runInChildren();
    if (last.isPresent() || suspect == null || inChild) {
      return last;
    }
    if (!suspect.allowsWorker()) {
      return Optional.of(attempt.body().refused(Outcome.Reason.NO_ELIGIBLE_NODE, CHILD_REQUIRED));
    }
    reportStartInWorker();
    return last;
  }

  /** From now on, the death of this worker counts against the task. */
  private void reportStartInWorker() {
    if (!beganInWorker && attempt.attempt() > 1) {
      attempt.replies.reportStart(new Reply.Reported(task.key(), 0, ""));
    }
    beganInWorker = true;
  }

  private Optional<Reply> runInChildren() {
    TaskServices services = attempt.context().services();
    Request.Elements elements = task.elements();
    ChildJvms children;
    try {
      children = (ChildJvms) services.byType().apply(ChildJvms.class);
    } catch (TaskRefusedException _) {
      inChild = services.scopes().get().isChildJvm();
      if (inChild && elements != null) {
        return Optional.of(new ChildSlice(attempt, elements).run());
      }
      if (suspect == null) {
        services.scopes().get().warnProgram(attempt.program(), "isolation", NO_CHILDREN);
      }
      return Optional.empty();
    } catch (RuntimeFailure | CancellationException starting) {
      return suspect == null || attempt.cancelled()
          ? Optional.of(notStarted(starting))
          : Optional.empty();
    }
    if (suspect != null
        && !suspect.allowsChild(build() != null, children.hasUserPlugins(), remainingNanos())) {
      return Optional.empty();
    }
    // The pool must add no threads for this wait, because each would need a further child.
    attempt.setFetching(true);
    delegated = true;
    Reply last =
        elements == null
            ? conclude(attempt, task.input(), runInChild(children, attempt, task.input(), null))
            : new IsolatedBatch(attempt, this, children, elements).run();
    return Optional.of(addWrites(last));
  }

  /** Records the writes and the run time in a child's reply, and returns it without the writes. */
  synchronized Reply recordReply(Reply reply) {
    switch (reply) {
      case Reply.WithWrites(Reply inner, StateToken token) -> {
        writes = writes.merge(token);
        return recordReply(inner);
      }
      case Reply.Completed done -> recordInput(done.timing());
      case Reply.Threw threw -> recordInput(threw.timing());
      case Reply.Partial partial -> {
        if (partial.results().count() > 0) {
          recordInput(partial.timing());
        }
        inputClock.start(System.nanoTime());
      }
      case Reply.Finished _ -> inputClock.reset();
      default -> inputClock.stop(0, System.nanoTime());
    }
    return reply;
  }

  private synchronized void recordInput(Reply.Timing ofChild) {
    childNanos += ofChild.ranNanos();
    inputClock.stop(ofChild.ranNanos(), System.nanoTime());
  }

  /** Returns a reply with all writes that the children have reported. */
  synchronized Reply addWrites(Reply reply) {
    return Reply.WithWrites.of(reply, writes);
  }

  /**
   * Returns the durations up to now. The way to a child and back counts as time in the queue,
   * because as run time it would keep the submitter from forming the batches that share it.
   */
  synchronized Reply.Timing timing() {
    Reply.Timing own = attempt.timing();
    long outside = own.ranNanos() - childNanos;
    return beganInWorker || childNanos == 0 || outside <= 0
        ? own
        : new Reply.Timing(own.queuedNanos() + outside, childNanos, 0, own.waitedNanos());
  }

  private Reply notStarted(RuntimeException cause) {
    return attempt.cancelled()
        ? new Reply.GivenUp(task.key(), false)
        : attempt
            .body()
            .refused(Outcome.Reason.NO_ELIGIBLE_NODE, String.valueOf(cause.getMessage()));
  }

  /**
   * Runs an input in this JVM if no child has started it and its policy allows that. Returns its
   * final reply, with the key and the durations of this attempt.
   */
  Reply conclude(TaskContext context, Payload input, Reply reply) {
    AttemptKey key = task.key();
    if (suspect != null && !attempt.cancelled()) {
      if (suspect.runsInWorkerAfter(reply)) {
        return runInWorker(context, input);
      }
      if (suspect.needsAttemptInWorker(reply, hasSmallerHeap())) {
        attempt.tell(new Reply.Reported(key, 0, FailureKind.WORKER_NOTE));
        return new Reply.GivenUp(key, true);
      }
    }
    return switch (reply) {
      case Reply.Completed(_, Payload result, _, _, boolean reused) ->
          new Reply.Completed(key, result, timing(), null, reused);
      case Reply.Threw threw ->
          attempt
              .body()
              .failures()
              .recordException(context.id(), input, threw.flaw())
              .toReply(key, timing());
      case Reply.Foreign(_, long identity, String text) -> new Reply.Foreign(key, identity, text);
      case Reply.Refused(_, var reason, String text, Duration delay) ->
          new Reply.Refused(key, reason, text, delay);
      // The inputs that the child could not read from this worker are not lost.
      case Reply.Recalled _ ->
          attempt.body().refused(Outcome.Reason.QUEUE_FULL, "its child JVM cannot read the inputs");
      case Reply.GivenUp(_, boolean started) -> new Reply.GivenUp(key, started);
      default -> reply;
    };
  }

  private boolean hasSmallerHeap() {
    return place()
        .filter(child -> child.heapBytes() < Runtime.getRuntime().maxMemory())
        .isPresent();
  }

  /** Runs an input and the slice that follows it, if any. Returns the last reply of the child. */
  Reply runInChild(
      ChildJvms children, TaskContext context, Payload input, ChildJvms.@Nullable Slice slice) {
    if (suspect != null) {
      suspect.startWait(remainingNanos(), System.nanoTime());
    }
    Reply reply;
    try {
      reply =
          attempt.cancelled()
              ? new Reply.GivenUp(task.key(), false)
              : recordReply(children.run(requestOf(context.id(), input), context, this, slice));
    } catch (RuntimeFailure | CancellationException failed) {
      reply = notStarted(failed);
    }
    attempt.body().flushLines();
    return reply;
  }

  private Reply runInWorker(TaskContext context, Payload input) {
    reportStartInWorker();
    place = null;
    attempt.setFetching(false);
    inputClock.start(System.nanoTime());
    Reply reply = attempt.body().runInContext(context, input);
    inputClock.stop(0, System.nanoTime());
    attempt.setFetching(true);
    if (context instanceof ElementContext && reply instanceof Reply.Threw threw) {
      attempt.body().views.onTaskEnd(false);
      var _ = attempt.body().failures().recordException(context.id(), input, threw.flaw());
    }
    return reply;
  }

  private long remainingNanos() {
    return Math.max(1, Instant.now().until(attempt.deadline()).toNanos());
  }

  /** The request of a suspected task still declares its memory, which the child gets as heap. */
  private Request.RunTask requestOf(TaskId id, Payload input) {
    Origin origin = task.originOrNone();
    long memory = task.memoryBytes();
    return new Request.RunTask(
        new AttemptKey(id, task.key().number(), task.key().incarnation()),
        remainingNanos(),
        0,
        task.blocking(),
        task.priority(),
        task.computation(),
        input,
        null,
        task.depth(),
        memory == 0
            ? origin
            : origin.withHeaders(IsolationHeaders.addTo(origin.headers(), memory)));
  }
}

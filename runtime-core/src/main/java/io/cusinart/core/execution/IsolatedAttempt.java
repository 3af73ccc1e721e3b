package io.cusinart.core.execution;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.context.IsolationHeaders;
import io.cusinart.core.internal.context.IsolationHeaders.Suspected;
import io.cusinart.core.internal.context.StateToken;
import io.cusinart.core.internal.isolation.ChildJvms;
import io.cusinart.core.internal.isolation.ChildJvms.Place;
import io.cusinart.core.internal.isolation.SuspectPolicy;
import io.cusinart.core.internal.placement.FailureKind;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Flaw;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.serialization.Payload;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs an attempt in {@link ChildJvms}, in place of its body. The worker decodes nothing, because
 * that would run the user's code. Each element of a batch is sent as a task of its own, so that the
 * end of a child concerns one input. The worker itself runs an input if its {@link SuspectPolicy}
 * says so. The public methods are thread-safe.
 */
final class IsolatedAttempt implements ChildJvms.Attempt {
  private static final String NO_CHILDREN =
      "Isolated tasks run in the JVM of their worker, because only the workers of the cusinart command have child JVMs";

  private final TaskAttempt attempt;
  private final Request.RunTask task;
  private final TaskScope scope;
  private final @Nullable SuspectPolicy suspect;
  private volatile @Nullable Place place;
  private volatile boolean inChild;
  private boolean beganInWorker;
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
  public void checkWait(boolean changing) {
    if (suspect != null && !suspect.mayWait(changing, System.nanoTime())) {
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
      throw new LinkageError("the task needs an object of its worker, and starts again there");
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
  }

  @Override
  public void onDecoded(Class<?> type, String name) {
    attempt.body().setComputation(type, name);
  }

  @Override
  public void onLocated(Reply.Located located) {
    new AttemptLocator(attempt).report(located.frames().lines().toList(), located.timedOut());
  }

  Optional<Place> place() {
    return Optional.ofNullable(place);
  }

  /** Returns the last reply of the attempt; empty if this JVM must run all of it. */
  Optional<Reply> run() {
    Optional<Reply> last = runInChildren();
    if (last.isEmpty() && suspect != null) {
      reportStartInWorker();
    }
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
    ChildJvms children;
    try {
      children = (ChildJvms) services.byType().apply(ChildJvms.class);
    } catch (TaskRefusedException _) {
      inChild = services.scopes().get().isChildJvm();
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
    Request.Elements elements = task.elements();
    Reply last =
        elements == null ? runOne(children, attempt, task.input()) : runAll(children, elements);
    return Optional.of(Reply.WithWrites.of(last, writes));
  }

  private Reply notStarted(RuntimeException cause) {
    return attempt.cancelled()
        ? new Reply.GivenUp(task.key(), false)
        : attempt
            .body()
            .refused(Outcome.Reason.NO_ELIGIBLE_NODE, String.valueOf(cause.getMessage()));
  }

  private Reply runAll(ChildJvms children, Request.Elements elements) {
    int position = 0;
    try (BatchDecoder inputs = attempt.context().codec().reader(task.input())) {
      for (; attempt.cursor().start(position) && inputs.next(); position++) {
        var element = new ElementContext(attempt, elements.indexOf(position));
        attempt.cursor().setRecallListener(element::sendProgress);
        long startNanos = System.nanoTime();
        Reply reply = runOne(children, element, inputs.encoded());
        long endNanos = System.nanoTime();
        // The run time of the attempt excludes the wait for its first child.
        long nanos = Math.min(endNanos - startNanos, endNanos - attempt.startedNanos());
        attempt.cursor().recordTime(position, nanos);
        Reply.Results results = resultsOf(reply, position);
        if (results == null) {
          return reply instanceof Reply.GivenUp ? new Reply.GivenUp(task.key(), true) : reply;
        }
        if (position == 0 && !results.flaws().isEmpty()) {
          // The retry of the first element has the id of the batch, and must not wait for the rest.
          var _ = attempt.recall();
        }
        var partial = new Reply.Partial(task.key(), results, attempt.timing());
        attempt.tell(Reply.WithWrites.of(partial, writes));
      }
    }
    var none = new Reply.Results(position, 0, Payload.EMPTY, List.of());
    return new Reply.Finished(task.key(), none, attempt.timing(), null);
  }

  /** Returns null for a reply that ends the whole batch. */
  private Reply.@Nullable Results resultsOf(Reply reply, int position) {
    return switch (reply) {
      case Reply.Completed done ->
          new Reply.Results(
              position,
              1,
              BatchEncoder.ofOne(done.result()),
              List.of(),
              done.reused() ? List.of(position) : List.of());
      case Reply.Threw threw -> failed(position, threw.flaw().at(position));
      case Reply.Unusable(_, String message) -> failed(position, new Flaw("", message, ""));
      default -> null;
    };
  }

  private Reply.Results failed(int position, Flaw flaw) {
    attempt.context().services().scopes().get().recordFailedElement();
    return new Reply.Results(position, 1, BatchEncoder.ofOne(Payload.EMPTY), List.of(flaw));
  }

  /** Runs one input, and returns its reply with the key and the durations of this attempt. */
  private Reply runOne(ChildJvms children, TaskContext context, Payload input) {
    AttemptKey key = task.key();
    Reply reply = runInChild(children, context, input, task.memoryBytes());
    if (suspect != null && suspect.needsLargerHeap(reply)) {
      reply = runInChild(children, context, input, SuspectPolicy.memoryOfWorker());
    }
    if (suspect != null && suspect.needsWorker(reply) && !attempt.cancelled()) {
      return runInWorker(context, input);
    }
    return switch (reply) {
      case Reply.Completed(_, Payload result, _, _, boolean reused) ->
          new Reply.Completed(key, result, attempt.timing(), null, reused);
      case Reply.Threw threw ->
          attempt
              .body()
              .recordFailure(context.id(), input, threw.flaw())
              .toReply(key, attempt.timing());
      case Reply.Foreign(_, long identity, String text) -> new Reply.Foreign(key, identity, text);
      case Reply.Refused(_, var reason, String text, Duration delay) ->
          new Reply.Refused(key, reason, text, delay);
      // The inputs that the child could not read from this worker are not lost.
      case Reply.Recalled _ ->
          attempt.body().refused(Outcome.Reason.QUEUE_FULL, "its child JVM cannot read the inputs");
      default -> reply;
    };
  }

  private Reply runInChild(ChildJvms children, TaskContext context, Payload input, long memory) {
    if (suspect != null) {
      suspect.startWait(remainingNanos(), System.nanoTime());
    }
    Reply reply;
    try {
      reply =
          attempt.cancelled()
              ? new Reply.GivenUp(task.key(), false)
              : children.run(requestOf(context.id(), input, memory), context, this);
    } catch (RuntimeFailure | CancellationException failed) {
      reply = notStarted(failed);
    }
    if (reply instanceof Reply.WithWrites(Reply inner, StateToken token)) {
      writes = writes.merge(token);
      reply = inner;
    }
    attempt.body().flushLines();
    return reply;
  }

  private Reply runInWorker(TaskContext context, Payload input) {
    reportStartInWorker();
    place = null;
    attempt.setFetching(false);
    Reply reply = attempt.body().runInContext(context, input);
    attempt.setFetching(true);
    if (context instanceof ElementContext && reply instanceof Reply.Threw threw) {
      attempt.body().views.onTaskEnd(false);
      var _ = attempt.body().recordFailure(context.id(), input, threw.flaw());
    }
    return reply;
  }

  private long remainingNanos() {
    return Math.max(1, Instant.now().until(attempt.deadline()).toNanos());
  }

  /** The request of a suspected task still declares its memory, which the child gets as heap. */
  private Request.RunTask requestOf(TaskId id, Payload input, long memory) {
    Origin origin = task.originOrNone();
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

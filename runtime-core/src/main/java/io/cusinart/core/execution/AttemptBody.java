package io.cusinart.core.execution;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.api.internal.ComputationCopier;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.internal.handles.InputLoader;
import io.cusinart.core.internal.handles.InputMissingException;
import io.cusinart.core.internal.handles.UnstorableResult;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.AncestorKeys;
import io.cusinart.core.protocol.context.ContextHeaders;
import io.cusinart.core.protocol.context.IndependenceHeader;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.serialization.exceptions.ExceptionCodec;
import io.cusinart.core.services.Registration;
import io.cusinart.core.submission.faults.NodeFaults;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.support.exit.ExitError;
import io.cusinart.core.support.exit.ExitTrap;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the user's code of one attempt: decodes the computation and its input, calls the body, and
 * encodes the result. Used by one thread, except for the methods that describe the attempt.
 */
final class AttemptBody {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private final TaskAttempt attempt;
  private final AttemptContext context;
  private final Request.RunTask task;
  private final AttemptComputation copy;
  final AttemptScopes views = new AttemptScopes();

  private volatile TaskScope scope = TaskScope.OWN;
  private volatile @Nullable String resultKey;
  private volatile @Nullable Class<?> computationClass;
  private volatile @Nullable String declaredName;
  private volatile @Nullable AttemptFailures failures;
  private volatile @Nullable ExitTrap trap;
  private volatile @Nullable ExitError ignoredExit;
  private volatile RuntimeFailure.@Nullable Invalid missingService;
  private volatile @Nullable Throwable factoryFailure;
  private volatile @Nullable AttemptWrites writes;
  private volatile @Nullable IsolatedAttempt isolated;
  private @Nullable LineSplitter out;
  private @Nullable LineSplitter err;

  AttemptBody(TaskAttempt attempt, AttemptContext context) {
    this.attempt = attempt;
    this.context = context;
    this.task = attempt.task();
    this.copy = new AttemptComputation(attempt);
  }

  /** Returns the class name of the computation. */
  String computationName() {
    Class<?> type = computationClass;
    return declaredName()
        .orElse(type == null ? "computation that was not decoded yet" : type.getName());
  }

  /** Returns the name of a {@link NamedComputation}. */
  Optional<String> declaredName() {
    return Optional.ofNullable(declaredName);
  }

  void setComputation(Class<?> type, @Nullable String name) {
    computationClass = type;
    declaredName = name;
    if (isolated != null) {
      // For a lambda, a child JVM sends its generated name, and the class that declares it.
      if (name != null && name.contains("$$Lambda")) {
        declaredName = "lambda in " + type.getName();
      }
      isolated.recordStart();
    }
  }

  Optional<IsolatedAttempt> isolated() {
    return Optional.ofNullable(isolated);
  }

  TaskScope.@Nullable Build build() {
    return scope.build();
  }

  /** Returns the object of this type that the task gets from its context. */
  Object service(Class<?> type) {
    TaskScope.Build build = build();
    if (type == PerWorker.Store.class) {
      PerWorker.Store values =
          build == null
              ? context.services().scopes().get().perWorkerValuesOf(task)
              : build.perWorkerValues();
      return NodeFaults.watch(values, failed -> factoryFailure = failed);
    }
    if (type == ProgramEnvironment.class) {
      return context.services().scopes().get().environmentOf(task);
    }
    if (type == ComputationCopier.class) {
      return copy;
    }
    Object service = views.viewOf(requireService(type));
    if (type == StateManager.class) {
      writes().beforeStateCall();
    }
    // A view of the state keeps its creator's codec and attempt, whichever thread uses it later.
    return type == StateManager.class
        ? BodyThreads.as(attempt, () -> ((StateManager) service).with(StateOptions.DEFAULT))
        : service;
  }

  /** Returns the writes of the attempt, which are created on demand since few tasks have any. */
  synchronized AttemptWrites writes() {
    if (writes == null) {
      writes = new AttemptWrites(attempt);
    }
    return writes;
  }

  /** Returns null if the body has used neither the state nor the engine. */
  @Nullable AttemptWrites writesIfAny() {
    return writes;
  }

  private Object requireService(Class<?> type) {
    try {
      return context.services().byType().apply(type);
    } catch (TaskRefusedException missing) {
      isolated().ifPresent(IsolatedAttempt::onMissingService);
      var failure = new RuntimeFailure.Invalid(String.valueOf(missing.getMessage()));
      missingService = failure;
      throw failure;
    }
  }

  /** Records that the thread of the body is about to be interrupted. */
  void onInterrupt() {
    TaskScope.Build build = build();
    if (build != null) {
      build.onInterrupt();
    }
  }

  /** Tests if the interrupt of another task may have caused an exception, which a retry avoids. */
  boolean isCausedByInterrupt(Throwable thrown) {
    TaskScope.Build build = build();
    return build != null && build.retireIfBrokenBy(thrown);
  }

  /** Returns the codec for the task's values. */
  UserObjectCodec codec() {
    TaskScope.Build build = build();
    return build == null ? context.codec() : build.codecs().values();
  }

  /**
   * Runs the body and returns the last reply of the attempt. Everything that the user's code throws
   * becomes a reply, errors included, so that no attempt ends without one.
   */
  Reply run() {
    try {
      Optional<Reply> reply = openScope();
      if (reply.isEmpty()) {
        reply = loadInputs();
      }
      if (reply.isEmpty() && IsolationHeaders.seeksChild(task.originOrNone().headers())) {
        isolated = new IsolatedAttempt(attempt, scope);
        reply = isolated.run();
      }
      return reply.isPresent() ? reply.get() : runInContext(attempt, task.input());
    } finally {
      views.close();
      TaskScope.Build build = build();
      if (build != null) {
        build.release();
      }
    }
  }

  /** Selects the classes of the task. Returns the last reply if the task cannot start. */
  private Optional<Reply> openScope() {
    if (task.originOrNone().build() == 0) {
      return Optional.empty();
    }
    try {
      scope = context.services().scopes().get().open(task, attempt);
    } catch (TaskRefusedException refused) {
      return Optional.of(refused(refused.reason(), String.valueOf(refused.getMessage())));
    } catch (RuntimeException | Error failed) { // also a cancellation during the wait
      return Optional.of(
          attempt.cancelled()
              ? new Reply.GivenUp(task.key(), false)
              : refused(Outcome.Reason.NO_ELIGIBLE_NODE, "the code cannot be loaded: " + failed));
    }
    TaskScope.Build build = build();
    if (build != null) {
      Thread.currentThread().setContextClassLoader(build.loader());
    }
    return Optional.empty();
  }

  /** Fetches the shared results of the task. Returns the last reply if the task cannot start. */
  private Optional<Reply> loadInputs() {
    Payload locations = task.originOrNone().inputs();
    if (locations == null) {
      return Optional.empty();
    }
    attempt.setFetching(true);
    try {
      var loader = (InputLoader) context.services().byType().apply(InputLoader.class);
      var _ = onEnd(loader.load(locations.bytes())::close);
      attempt.restartClock();
      return Optional.empty();
    } catch (RuntimeException | Error failed) { // also a cancellation during the wait
      return Optional.of(
          attempt.cancelled() ? new Reply.GivenUp(task.key(), false) : notLoaded(failed));
    } finally {
      attempt.setFetching(false);
    }
  }

  private Reply notLoaded(Throwable failed) {
    return switch (failed) {
      case InputMissingException missing ->
          new Reply.Recalled(
              task.key(),
              0,
              missing.missing().stream()
                  .map(copy -> new AttemptKey(copy.run(), 0, copy.holder()))
                  .toList(),
              false);
      case RuntimeFailure.Invalid full ->
          new Reply.Unusable(task.key(), ThrowableFormatter.shorten(full.getMessage()));
      default ->
          refused(Outcome.Reason.NO_ELIGIBLE_NODE, "the inputs cannot be fetched: " + failed);
    };
  }

  void setResultKey(@Nullable String key) {
    resultKey = key;
  }

  Origin originOfChildren() {
    writes().beforeSubmission();
    Origin below = views.withKeeper(task.originOrNone().below(attempt.id()));
    String key = resultKey;
    return key == null ? below : below.withHeaders(AncestorKeys.add(below.headers(), key));
  }

  Registration onEnd(Runnable action) {
    return views.onClose(action);
  }

  Reply refused(Outcome.Reason reason, String detail) {
    String text = "node %s: %s".formatted(context.node(), ThrowableFormatter.shorten(detail));
    return new Reply.Refused(task.key(), reason, text, RETRY_AFTER);
  }

  /** Runs the attempt or one element in the submitter's context, unless each element does that. */
  Reply runInContext(TaskContext own, Payload input) {
    Map<String, String> headers = task.originOrNone().headers();
    if (headers.isEmpty() || (IndependenceHeader.isIn(headers) && own instanceof TaskAttempt)) {
      return runInScope(own, input);
    }
    try (var _ = restoreContext(ContextHeaders.ofPropagators(headers), own)) {
      return runInScope(own, input);
    }
  }

  /** Restores the context in the headers of the propagators, until the result is closed. */
  Registration restoreContext(Map<String, String> headers, TaskContext taskContext) {
    if (headers.isEmpty()) {
      return () -> {};
    }
    var ofNode = (Propagators) context.services().byType().apply(Propagators.class);
    TaskScope.Build build = build();
    return (build == null ? ofNode : build.propagators(ofNode)).restore(headers, taskContext);
  }

  private Reply runInScope(TaskContext own, Payload input) {
    try {
      return decodeAndExecute(own, input);
    } catch (Throwable thrown) {
      copy.markSpent();
      return attempt.isGivenUpBy(thrown) ? new Reply.GivenUp(task.key(), true) : threw(thrown);
    } finally {
      copy.close();
      flushOutput();
    }
  }

  private Reply decodeAndExecute(TaskContext own, Payload encoded) throws Exception {
    Object computation;
    Object input;
    try {
      TaskScope.Build build = build();
      if (build != null) {
        build.checkProperties();
      }
      computation = copy.open(own);
      if (computation instanceof DistributedComputation<?, ?> body
          && task.elements() != null
          && own instanceof TaskAttempt) {
        return BatchAttempt.run(attempt, body, task.elements());
      }
      input = codec().decode(encoded);
    } catch (AttemptComputation.NoCopyException _) {
      return new Reply.Recalled(task.key(), 0, List.of(), true);
    } catch (IncompatibleClassException foreign) {
      return incompatible(foreign);
    } catch (RuntimeFailure.Invalid unreadable) {
      return new Reply.Unusable(task.key(), ThrowableFormatter.shorten(unreadable.getMessage()));
    }
    return computation instanceof DistributedComputation<?, ?> body
        ? completed(execute(body, input, own))
        : new Reply.Unusable(task.key(), notAComputation());
  }

  private Reply incompatible(IncompatibleClassException foreign) {
    if (foreign.needsOtherJava()) {
      return refused(Outcome.Reason.NO_ELIGIBLE_NODE, String.valueOf(foreign.getMessage()));
    }
    String advice = scope.missingClassAdvice();
    return advice.isEmpty()
        ? new Reply.Foreign(
            task.key(), foreign.identity(), ThrowableFormatter.shorten(foreign.getMessage()))
        : refused(Outcome.Reason.NO_ELIGIBLE_NODE, foreign.problem() + "; " + advice);
  }

  /** Returns the splitter for a standard stream; empty if the program does not want the output. */
  Optional<LineSplitter> linesOf(boolean error, Charset charset) {
    TaskScope.Output output = scope.output();
    if (output == null || !Thread.currentThread().equals(attempt.thread())) {
      return Optional.empty();
    }
    if (error && err == null) {
      err = new LineSplitter(charset, line -> output.print(true, line));
    } else if (!error && out == null) {
      out = new LineSplitter(charset, line -> output.print(false, line));
    }
    return Optional.ofNullable(error ? err : out);
  }

  /** Lets the program see the output and the writes before it gets the results that follow. */
  void flushOutput() {
    if (writes != null) {
      writes.awaitHeldCalls();
    }
    TaskScope.Output output = scope.output();
    if (output != null && (out != null || err != null)) {
      Stream.of(out, err).filter(Objects::nonNull).forEach(LineSplitter::finish);
      out = null;
      err = null;
      attempt.replies.holdUntil(output.flush());
    }
  }

  /** Acts like {@link #flushOutput} for complete lines. May be called by any thread. */
  void flushLines() {
    Optional.ofNullable(writes).ifPresent(AttemptWrites::awaitHeldCalls);
    Optional.ofNullable(scope.output()).ifPresent(each -> attempt.replies.holdUntil(each.flush()));
  }

  /** Returns a task of this attempt. */
  TaskSnapshot snapshot(TaskId id, Payload input) {
    Class<?> type = computationClass;
    String name = declaredName().orElseGet(() -> type == null ? "" : RunningAttempt.nameOf(type));
    String text = isolated().flatMap(each -> each.textOf(id)).orElse(null);
    var whole = new TaskSnapshot(id, task, name, type, input, text, build());
    return whole.isOfActor() ? whole.withoutReplay() : whole;
  }

  /** Returns the failures of the attempt, which are created on demand since few tasks have any. */
  synchronized AttemptFailures failures() {
    if (failures == null) {
      failures = new AttemptFailures(attempt);
    }
    return failures;
  }

  Optional<RunningAttempt.Failure> firstFailure() {
    AttemptFailures known = failures;
    return known == null ? Optional.empty() : known.first();
  }

  Optional<Class<?>> computationClass() {
    return Optional.ofNullable(computationClass);
  }

  private String notAComputation() {
    return "the task is a [%s], which is not a DistributedComputation".formatted(computationName());
  }

  private Reply completed(@Nullable Object result) {
    views.onTaskEnd(!attempt.cancelled());
    if (result instanceof UnstorableResult(String message)) {
      return new Reply.Unusable(task.key(), ThrowableFormatter.shorten(message));
    }
    Payload encoded;
    try {
      encoded = codec().pack(ReusedResult.unwrap(result));
    } catch (RuntimeFailure.Invalid unsendable) {
      return new Reply.Unusable(
          task.key(),
          "the result cannot be sent: " + ThrowableFormatter.shorten(unsendable.getMessage()));
    }
    return new Reply.Completed(
        task.key(), encoded, attempt.timing(), null, result instanceof ReusedResult);
  }

  // The cast is safe, because the submitter's compiler has checked that the computation accepts the
  // input.
  @SuppressWarnings({"unchecked", "NullAway"})
  <I> @Nullable Object execute(
      DistributedComputation<I, ?> body, @Nullable Object input, TaskContext taskContext)
      throws Exception {
    if (build() == null) {
      return body.execute((I) input, taskContext);
    }
    ExitTrap opened = ExitTrap.open(this::onInterrupt);
    trap = opened;
    try {
      return body.execute((I) input, taskContext);
    } finally {
      // An attempt to exit replaces whatever the code has returned or thrown afterwards.
      opened.close();
    }
  }

  /** Tests if shipped code still runs this long after it has tried to exit, and records that. */
  boolean ignoresExit(long nowNanos, long graceNanos) {
    ExitTrap current = trap;
    ignoredExit = current == null ? null : current.findIgnored(nowNanos, graceNanos).orElse(null);
    return ignoredExit != null;
  }

  /** Returns the last reply for a body that {@link #ignoresExit} has found. */
  Optional<Reply> replyToIgnoredExit() {
    return Optional.ofNullable(ignoredExit)
        .map(exit -> new Reply.Unusable(task.key(), ThrowableFormatter.shorten(exit.getMessage())));
  }

  private Reply.Threw threw(Throwable thrown) {
    Reply.Flaw text = ThrowableFormatter.of(thrown);
    Reply.Flaw flaw =
        task.elements() == null
            ? failures().recordException(attempt.id(), task.input(), text)
            : text;
    return complete(flaw, thrown, 0).toReply(task.key(), attempt.timing());
  }

  /**
   * Adds to the text of an exception whether a retry may succeed, and the exception as an object.
   *
   * @param position of an element, its position in the attempt
   */
  Reply.Flaw complete(Reply.Flaw text, Throwable thrown, int position) {
    Throwable missing = missingService;
    boolean lacksService = missing != null && TransientFailures.isCausedBy(thrown, missing);
    long retryAfter = lacksService ? 1 : TransientFailures.retryAfterNanos(thrown);
    if (retryAfter == 0
        && NodeFaults.isRetriedElsewhere(computationClass, thrown, factoryFailure)) {
      retryAfter = FailureKind.encodeNodeFault();
    }
    return new Reply.Flaw(
        text.type(),
        text.message(),
        text.stack(),
        retryAfter,
        retryAfter == 0 ? 0 : position,
        new ExceptionCodec(codec(), task.originOrNone().exceptions()).encode(thrown),
        lacksService);
  }
}

package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.Tells;
import io.cusinart.core.internal.names.NamedFailure;
import io.cusinart.core.internal.spawned.ActorTask;
import io.cusinart.core.internal.spawned.NumberedCalls.Answer;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's calls to one actor in numbered batches, one at a time, and delivers their
 * outcomes. A batch whose outcome is unknown is sent again while the object lives. Thread-safe.
 */
final class CallSender implements Tells.Receiver {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
  private static final String CLOSED = "the engine was closed";
  private static final long STALL_NANOS = Duration.ofSeconds(2).toNanos();

  /** The time by which a worker's deadline may precede that of the caller, who has rounded it. */
  private static final long ROUNDING_NANOS = Duration.ofMillis(20).toNanos();

  final CallBudget.Account account;
  private final SpawnedActors node;
  private final WaitProbe probe;
  private final UserObjectCodec codec;
  private final ActorMonitor.Location location;
  private final Runnable onDropped;

  /** That of the first object, because the successors of a named actor have others. */
  private final UUID id;

  private final CallQueue<QueuedCall> queue = new CallQueue<>();
  private final long caller = UUID.randomUUID().getLeastSignificantBits();

  /** The latest batch, or null if none is in flight. Only one thread at a time sends. */
  private volatile @Nullable CallBatch inFlight;

  private long lastNumber;

  /** Keeps the proxy in the node's weak map, so that later handles use the same queue. */
  @SuppressWarnings("unused") // only a strong reference
  private final Object proxy;

  CallSender(
      SpawnedActors node,
      UserObjectCodec codec,
      ActorMonitor.Location location,
      Object proxy,
      Runnable onDropped) {
    this.node = node;
    this.probe = new WaitProbe(node);
    this.codec = codec;
    this.location = location;
    this.id = location.address().id();
    this.proxy = proxy;
    this.onDropped = onDropped;
    this.account = node.budget.new Account();
  }

  @Override
  public UUID id() {
    return id;
  }

  @Override
  public String describe() {
    return location.address().toString();
  }

  /** Tests if the batch in flight has had no reply for a while. */
  boolean isStalled() {
    return stalledBatch() != null;
  }

  private @Nullable CallBatch stalledBatch() {
    CallBatch batch = inFlight;
    return batch != null && System.nanoTime() - batch.startNanos() > STALL_NANOS ? batch : null;
  }

  @Override
  public boolean isBlocked() {
    CallBatch batch = stalledBatch();
    return batch != null && probe.isBlocked(batch);
  }

  @Override
  public void warn(RuntimeFailure failure) {
    node.warnOfTell(location.address(), failure);
  }

  /** Returns a future that completes when the calls that are queued now have been answered. */
  CompletableFuture<Boolean> whenAnswered() {
    return queue.whenAnswered();
  }

  int unanswered() {
    return queue.size();
  }

  void add(QueuedCall call) {
    account.add(call.size());
    if (queue.add(call)) {
      sendNext();
    }
  }

  private void sendNext() {
    inFlight = null;
    List<QueuedCall> calls = queue.nextBatch();
    if (calls.isEmpty()) {
      return;
    }
    if (location.hasEnded()) {
      failAll(0, location.failure(), location.failure());
    } else if (node.tasks.engine().shutdown.hasCancelled()) {
      failAll(0, notSent(CLOSED), notSent(CLOSED));
    } else {
      long nowNanos = System.nanoTime();
      send(new CallBatch(calls, location.address(), ++lastNumber, nowNanos, false), nowNanos);
    }
  }

  private void send(CallBatch batch, long nowNanos) {
    inFlight = batch;
    try {
      var _ =
          node.tasks.submitTo(
              batch.address().node(),
              batch.toTask(caller, nowNanos),
              batch.context(),
              batch.timeout(nowNanos),
              outcome -> onOutcome(batch, outcome));
    } catch (RuntimeFailure.Invalid tooLarge) {
      node.after(Duration.ZERO, () -> failFirst(batch.calls(), tooLarge));
    }
  }

  private void onOutcome(CallBatch batch, Outcome<?> outcome) {
    switch (outcome) {
      case Outcome.Completed<?> completed ->
          onAnswer(batch, (Answer) completed.orThrow(), completed.receipt());
      case Outcome.Rejected<?>(_, String detail, _, _) ->
          retry(batch, location::checkWorker, detail);
      case Outcome.Failed<?>(var cause, _) ->
          failFirst(
              batch.calls(),
              batch.calls().size() == 1 && !batch.mayHaveRun()
                  ? cause
                  : unknown(batch, cause.getMessage()));
      case Outcome.Unknown<?>(String detail, _) -> onUnknown(batch, detail);
      case Outcome.Cancelled<?>(_, var by, _) when by == Outcome.Cause.DEADLINE ->
          onUnknown(batch, describeInterrupt(batch));
      case Outcome.Cancelled<?> _ -> giveUp(batch.afterUnknownOutcome(), CLOSED);
    }
  }

  private void onAnswer(CallBatch batch, Answer answer, Receipt receipt) {
    if (answer.forgotten()) {
      failFirst(
          batch.calls(), unknown(batch, "its reply was lost, and its worker no longer has it"));
    } else if (answer.count() > 0) {
      onResults(batch, answer, receipt);
    } else if (answer.timedOut()) {
      onNotStarted(batch);
    } else {
      retry(batch, () -> location.onAbsent(batch.address(), answer.incarnation()), "it is gone");
    }
  }

  /** The calls that have waited for as long fail too, so that a blocked actor's queue empties. */
  private void onNotStarted(CallBatch batch) {
    failFirst(queue.queuedAtLastBatch(), notSent(describeInterrupt(batch)));
  }

  private void onResults(CallBatch batch, Answer answer, Receipt receipt) {
    List<QueuedCall> answered = batch.calls().subList(0, answer.count());
    int last = answered.size() - 1;
    if (answered.getLast().closes()) {
      location.onClosed();
    }
    var decoder = new OutcomeDecoder(codec, answered.getFirst().context().origin());
    RuntimeFailure failure = failureOfLast(batch, answer, decoder);
    answerTells(answered, i -> i == last ? failure : null);
    queue.removeAnswered(answered.size(), batch.calls().size());
    sendNext();
    for (int i = 0; i <= last; i++) {
      CompletableFuture<@Nullable Object> result = answered.get(i).result();
      if (result != null && i == last && failure != null) {
        result.completeExceptionally(failure);
      } else if (result != null) {
        switch (decoder.ofValue(new Payload(answer.values().get(i)), receipt)) {
          case Outcome.Failed<Object>(var undecodable, _) ->
              result.completeExceptionally(undecodable);
          case Outcome<Object> value -> result.complete(value.orThrow());
        }
      }
    }
  }

  private @Nullable RuntimeFailure failureOfLast(
      CallBatch batch, Answer answer, OutcomeDecoder decoder) {
    ActorTask.Failure failure = answer.failure();
    boolean tell = batch.calls().get(answer.count() - 1).tells() != null;
    if (answer.timedOut()) {
      RuntimeFailure late = unknown(batch, describeInterrupt(batch));
      return tell ? asFailureOfTell(late) : late;
    }
    if (failure == null) {
      return null;
    }
    RuntimeFailure ofRuntime =
        NamedFailure.meaningOf(failure.type(), failure.message()).orElse(null);
    if (ofRuntime != null) {
      return tell ? asFailureOfTell(ofRuntime) : ofRuntime;
    }
    String note = tell ? " (in a tell to %s)".formatted(batch.address()) : "";
    return decoder.cause(failure.withNote(note).toFlaw(), batch.address().node());
  }

  private void onUnknown(CallBatch sent, String reason) {
    CallBatch batch = sent.afterUnknownOutcome();
    boolean overdue = batch.isOverdue(System.nanoTime());
    retry(batch, location::checkWorker, reason);
    CompletableFuture<@Nullable Object> only = batch.calls().getFirst().result();
    if (overdue && batch.calls().size() == 1 && only != null) {
      // The answer cannot change this outcome, and is late if the call ignores its interrupt.
      only.completeExceptionally(unknown(batch, reason));
    }
  }

  /** Sends a batch again, after a step that may block while it finds the actor. */
  private void retry(CallBatch batch, Runnable locate, String reason) {
    if (batch.mayHaveRun() && !node.hasWorkerOf(batch.address())) {
      giveUp(batch, reason);
      return;
    }
    node.after(
        Duration.ZERO,
        () -> {
          locate.run();
          boolean moved = location.hasEnded() || !location.address().equals(batch.address());
          if (moved && !batch.mayHaveRun()) {
            sendNext();
          } else if (!moved
              && batch.timeLeft(System.nanoTime()).isPositive()
              && node.mayRetry(batch.startNanos())) {
            node.after(RETRY_INTERVAL, () -> send(batch, System.nanoTime()));
          } else {
            giveUp(batch, reason);
          }
        });
  }

  /** Fails the queued calls too, because the object that they were meant for is out of reach. */
  private void giveUp(CallBatch batch, String reason) {
    if (batch.mayHaveRun()) {
      failAll(
          batch.calls().size(),
          unknown(batch, reason),
          notSent("an earlier call may or may not have run: " + reason));
    } else {
      failAll(0, notSent(reason), notSent(reason));
    }
  }

  private void failAll(int sent, RuntimeFailure ofSent, RuntimeFailure ofOthers) {
    inFlight = null;
    List<QueuedCall> calls = queue.removeAll();
    IntFunction<RuntimeFailure> failures = i -> i < sent ? ofSent : ofOthers;
    answerTells(calls, i -> asFailureOfTell(failures.apply(i)));
    failResults(calls, failures);
  }

  /** Fails the calls at the head of the queue, and sends the others. */
  private void failFirst(List<QueuedCall> calls, RuntimeFailure failure) {
    answerTells(calls, _ -> asFailureOfTell(failure));
    queue.removeAnswered(calls.size(), calls.size());
    sendNext();
    failResults(calls, _ -> failure);
  }

  /** Runs no code of the program, so that tells are answered before any later call. */
  private void answerTells(List<QueuedCall> calls, IntFunction<@Nullable RuntimeFailure> failures) {
    long bytes = 0;
    for (int i = 0; i < calls.size(); i++) {
      Tells.Stream tells = calls.get(i).tells();
      RuntimeFailure failure = calls.get(i).awaited() ? null : failures.apply(i);
      if (failure != null && !(failure instanceof RuntimeFailure.ComputationFailed)) {
        onDropped.run();
      }
      if (tells != null) {
        tells.onAnswered(failure);
      }
      bytes += calls.get(i).size();
    }
    account.add(-bytes);
  }

  private void failResults(List<QueuedCall> calls, IntFunction<RuntimeFailure> failures) {
    for (int i = 0; i < calls.size(); i++) {
      CompletableFuture<@Nullable Object> result = calls.get(i).result();
      if (result != null && calls.get(i).closes() && location.isGone()) {
        result.complete(true);
      } else if (result != null) {
        result.completeExceptionally(failures.apply(i));
      }
    }
  }

  /** A later call throws this, for which {@code Unavailable} would mean that it has not run. */
  private RuntimeFailure asFailureOfTell(RuntimeFailure failure) {
    String text = "a tell to %s has failed: %s".formatted(location.address(), failure.getMessage());
    return failure instanceof RuntimeFailure.Invalid
        ? new RuntimeFailure.Invalid(text)
        : new RuntimeFailure.Indeterminate(text);
  }

  /** A worker reports each cancellation of a batch in the same way, whatever its cause. */
  private String describeInterrupt(CallBatch batch) {
    if (!batch.isOverdue(System.nanoTime() + ROUNDING_NANOS)) {
      return node.isOpen()
          ? "it was interrupted, because its program has ended or its worker is stopping"
          : "it was interrupted, because this program is ending";
    }
    return "it has not ended within %s ms; allow more time with ActorOptions.withTimeout"
        .formatted(batch.address().timeout().toMillis());
  }

  private static RuntimeFailure unknown(CallBatch batch, String reason) {
    return new RuntimeFailure.Indeterminate(
        "a call of %s may or may not have run: %s".formatted(batch.address(), reason));
  }

  private RuntimeFailure notSent(String reason) {
    return new RuntimeFailure.Unavailable(
        "a call of %s has not run: %s".formatted(location.address(), reason), RETRY_INTERVAL);
  }
}

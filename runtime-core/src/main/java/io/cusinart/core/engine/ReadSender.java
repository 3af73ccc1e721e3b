package io.cusinart.core.engine;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.spawned.ActorTask.Failure;
import io.cusinart.core.internal.spawned.ActorTask.Results;
import io.cusinart.core.internal.spawned.ReadTask;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.submission.PendingTask;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's reads to one actor. Each is a task of its own, for which a virtual thread
 * waits. Thread-safe.
 */
final class ReadSender {
  private static final long MAX_UNANSWERED_BYTES = 16 << 20;

  /** The heap that a waiting read takes apart from its bytes. */
  private static final int OVERHEAD_BYTES = 1_024;

  /** The workers that may be lost with one read, which may be the cause of their end. */
  private static final int MAX_LOSSES = 2;

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

  private final SpawnedActors node;
  private final UserObjectCodec codec;
  private final ActorMonitor.Location location;
  private final CallSender calls;
  private final Semaphore inFlight = new Semaphore(ReadTask.MAX_RUNNING, true);
  private final AtomicLong unansweredBytes = new AtomicLong();
  private final AtomicInteger unansweredReads = new AtomicInteger();

  ReadSender(
      SpawnedActors node, UserObjectCodec codec, ActorMonitor.Location location, CallSender calls) {
    this.node = node;
    this.codec = codec;
    this.location = location;
    this.calls = calls;
  }

  /** Sends a read when the calls that are queued now have been answered. Does not block. */
  CompletableFuture<@Nullable Object> send(byte[] call, Duration timeout) {
    var read = new Read(call, timeout);
    if (unansweredBytes.getAndAdd(read.size()) > MAX_UNANSWERED_BYTES) {
      unansweredBytes.addAndGet(-read.size());
      read.result.completeExceptionally(
          new RuntimeFailure.Unavailable(
              "the unanswered reads of %s exceed %s MiB; wait for some of them"
                  .formatted(location.address(), MAX_UNANSWERED_BYTES >> 20),
              RETRY_INTERVAL));
      return read.result;
    }
    unansweredReads.incrementAndGet();
    Thread thread = Thread.ofVirtual().name("cusinart-read").start(read::run);
    var _ = read.result.whenComplete((_, _) -> read.abandon(thread));
    return read.result;
  }

  int unanswered() {
    return unansweredReads.get();
  }

  private final class Read {
    final CompletableFuture<@Nullable Object> result = new TaskFuture<>();
    private final byte[] call;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();
    private final ActorTasks.Context context = node.tasks.captureContextOfCall(false);
    private final CompletableFuture<Boolean> earlierCalls = calls.whenAnswered();
    private final Set<ActorAddress> unanswered = new HashSet<>();
    private volatile boolean ended;

    Read(byte[] call, Duration timeout) {
      this.call = call;
      this.timeout = timeout;
    }

    long size() {
      return (long) call.length + OVERHEAD_BYTES;
    }

    /** The thread is spared once it completes the read, because it runs the callbacks. */
    void abandon(Thread thread) {
      if (!ended) {
        thread.interrupt();
      }
    }

    void run() {
      Object value = null;
      Exception failure = null;
      try {
        value = awaitValue();
      } catch (TimeoutException _) {
        failure =
            new CancellationException(
                "a read of %s has not ended within %s ms"
                    .formatted(location.address(), timeout.toMillis()));
      } catch (InterruptedException | ExecutionException | RuntimeException failed) {
        failure = failed;
      } finally {
        ended = true;
        unansweredBytes.addAndGet(-size());
        unansweredReads.decrementAndGet();
      }
      var _ = failure == null ? result.complete(value) : result.completeExceptionally(failure);
    }

    private Duration timeLeft() throws TimeoutException {
      Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
      if (!left.isPositive()) {
        throw new TimeoutException();
      }
      return left;
    }

    private @Nullable Object awaitValue()
        throws InterruptedException, ExecutionException, TimeoutException {
      earlierCalls.get(timeLeft().toNanos(), NANOSECONDS);
      if (!inFlight.tryAcquire(timeLeft().toNanos(), NANOSECONDS)) {
        throw new TimeoutException();
      }
      try {
        CompletableFuture<@Nullable Object> reply =
            Polling.until(timeLeft(), RETRY_INTERVAL, this::attempt)
                .orElseThrow(TimeoutException::new);
        if (!reply.isDone()) {
          reply.handle((_, _) -> true).get(timeLeft().toNanos(), NANOSECONDS);
        }
        return Stages.join(reply);
      } finally {
        inFlight.release();
      }
    }

    /** Returns empty if the read must be sent again. */
    private Optional<CompletableFuture<@Nullable Object>> attempt() throws TimeoutException {
      if (location.hasEnded()) {
        throw location.failure();
      }
      ActorAddress to = location.address();
      switch (await(to)) {
        case Outcome.Completed<Results>(var results, _) when results.count() == 0 ->
            location.runLater(() -> location.onAbsent(to, results.incarnation()));
        case Outcome.Completed<Results> completed -> {
          return Optional.of(
              CompletableFuture.<@Nullable Object>completedFuture(decode(completed)));
        }
        case Outcome.Rejected<Results> _ when node.isOpen() ->
            location.runLater(location::checkWorker);
        case Outcome.Unknown<Results> _ when mayRepeatAfterLoss(to) ->
            location.runLater(location::checkWorker);
        case Outcome.Cancelled<Results>(_, var by, _) when by == Outcome.Cause.DEADLINE ->
            throw new TimeoutException();
        case Outcome<Results> failed -> failed.orThrow();
      }
      return Optional.empty();
    }

    private boolean mayRepeatAfterLoss(ActorAddress of) {
      unanswered.add(of);
      return unanswered.size() <= MAX_LOSSES;
    }

    private Outcome<Results> await(ActorAddress to) throws TimeoutException {
      var outcome = new CompletableFuture<Outcome<Results>>();
      ClusterExecutionEngine engine = node.tasks.engine();
      PendingTask entry =
          node.tasks.submitTo(
              to.node(),
              new ReadTask(to.id(), to.type(), to.worker().incarnation(), call),
              context.inProgramOf(to, context.depth()),
              timeLeft(),
              outcome::complete);
      try {
        return Stages.join(outcome);
      } finally {
        if (!outcome.isDone()) {
          var _ = engine.pendingTasks.cancel(entry, Outcome.Cause.CALLER);
        }
      }
    }

    private @Nullable Object decode(Outcome.Completed<Results> reply) {
      var decoder = new OutcomeDecoder(codec, context.origin());
      Failure failure = reply.value().failure();
      if (failure != null) {
        throw decoder.cause(failure.toFlaw(), location.address().node());
      }
      return decoder
          .ofValue(new Payload(reply.value().values().getFirst()), reply.receipt())
          .orThrow();
    }
  }
}

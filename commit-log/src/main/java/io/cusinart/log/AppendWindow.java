package io.cusinart.log;

import io.cusinart.api.Stages;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.transport.security.RateLimitedLog;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.sharding.internal.client.PendingWrites;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The appends that the programs of one node have in flight. Limits their size, and logs those that
 * fail, since a caller may never look at its stage. Thread-safe.
 */
final class AppendWindow {

  /** The longest wait for appends that are not retried. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(CommitLogs.class);
  private static final int WINDOW_BYTES = 8 << 20;
  private static final int MIN_APPEND_BYTES = 256;

  private final Semaphore room = new Semaphore(WINDOW_BYTES, true);
  private final AtomicLong inFlight = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final RateLimitedLog warnings = new RateLimitedLog(LOG);

  /** The log of the last failure, until an append to it succeeds. */
  private final AtomicReference<String> failingLog = new AtomicReference<>("");

  /** The appends that producers still hold, with the names of their logs. */
  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
  private final Map<CompletableFuture<Result>, String> queued = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /**
   * Sends an append as soon as there is room for it. Blocks until then.
   *
   * @throws LogFailure if it was not sent
   */
  CompletionStage<Result> send(
      Operation append, Duration wait, Function<Operation, CompletionStage<Result>> sender) {
    int bytes = Math.max(MIN_APPEND_BYTES, append.getSerializedSize());
    try {
      if (!room.tryAcquire(bytes, wait.toMillis(), TimeUnit.MILLISECONDS)) {
        throw Code.UNAVAILABLE.failure(
            "earlier appends have not ended within %d s", wait.toSeconds());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw Code.UNAVAILABLE.failure("the thread was interrupted before the append was sent");
    }
    inFlight.incrementAndGet();
    String log = append.getLog();
    return sender
        .apply(append)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            onFailed(log, failure);
          } else if (log.equals(failingLog.get())) {
            failingLog.set("");
          }
          inFlight.decrementAndGet();
          room.release(bytes);
        });
  }

  /** Reports an append that was not sent. That is no failure in a task that is cancelled. */
  void onRefused(String log, LogFailure failure) {
    if (!isCancelledTask()) {
      onFailed(log, failure);
    }
  }

  /** Counts a failed append, and logs the first of a series. */
  private void onFailed(String log, Throwable failure) {
    failed.incrementAndGet();
    if (!log.equals(failingLog.getAndSet(log))) {
      warnings.add(
          "An append to [%s] has failed: %s".formatted(log, LogFailure.of(failure).getMessage()));
    }
  }

  /** Registers a producer's append. Returns its stage, which also ends when the node closes. */
  @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
  CompletionStage<Result> trackQueued(String log, CompletionStage<Result> append) {
    CompletableFuture<Result> result = append.toCompletableFuture();
    queued.put(result, log);
    if (closed) {
      abandonQueued();
    }
    return result.whenComplete((_, _) -> queued.remove(result));
  }

  /** Waits for the end of the appends to a log that producers hold now. */
  void awaitQueued(String log) {
    for (var each : List.copyOf(queued.entrySet())) {
      if (each.getValue().equals(log)) {
        Stages.join(each.getKey().handle((_, _) -> true));
      }
    }
  }

  private void abandonQueued() {
    LogFailure failure = Code.UNKNOWN.failure("the node was closed before the append had a reply");
    queued.keySet().forEach(each -> each.completeExceptionally(failure));
  }

  /** Waits for the appends in flight, and logs how many have failed since the last call. */
  void drain(Duration timeout) {
    // A cancelled task must end now. Its worker completes the appends, or logs their failure.
    long unanswered = isCancelledTask() || awaitEmpty(timeout) ? 0 : inFlight.get();
    long count = failed.getAndSet(0);
    if (count + unanswered > 0) {
      failingLog.set("");
      LOG.warn(
          "At the close of the commit logs, [{}] appends have failed; {} of them have no reply, and may be in their log",
          count + unanswered,
          unanswered);
    }
  }

  private static boolean isCancelledTask() {
    CallingBody task = BodyThreads.caller();
    return task != null && task.cancelled();
  }

  /** Also waits on a thread that cleans up after an interrupt. */
  private boolean awaitEmpty(Duration timeout) {
    boolean interrupted = Thread.interrupted();
    try {
      if (room.tryAcquire(WINDOW_BYTES, timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        room.release(WINDOW_BYTES);
        return true;
      }
    } catch (InterruptedException _) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return false;
  }

  /** Gives the appends a last chance before the node leaves, which stops the timers of retries. */
  void close() {
    drain(PendingWrites.NODE_CLOSE_TIMEOUT);
    closed = true;
    abandonQueued();
  }
}

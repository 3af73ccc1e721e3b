package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.ProtocolFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Runs a blocking step on a virtual thread when it is requested, one run at a time, and repeats it
 * with exponential backoff until it has finished its work. Thread-safe.
 */
final class RetryLoop {
  private static final long MIN_DELAY_MILLIS = 20;
  private static final long MAX_DELAY_MILLIS = 1_000;

  private final BooleanSupplier step;
  private CompletableFuture<Boolean> next = new CompletableFuture<>();
  private boolean requested;
  private boolean running;
  private boolean retrying;
  private boolean closed;
  private long delayMillis = MIN_DELAY_MILLIS;
  private volatile Optional<RuntimeException> failure = Optional.empty();

  /**
   * Creates an idle loop.
   *
   * @param step returns false or throws if it must be repeated
   */
  RetryLoop(BooleanSupplier step) {
    this.step = step;
  }

  /** Requests a run that begins after this call. Completes with false if that run throws. */
  synchronized CompletableFuture<Boolean> request() {
    requested = true;
    if (!running && !closed) {
      running = true;
      CoarseTimer.ON_VIRTUAL_THREADS.execute(this::run);
    }
    return next;
  }

  /** Requests a run, unless the last one has failed and will be repeated anyway. */
  void wake() {
    if (failure.isEmpty()) {
      var _ = request();
    }
  }

  /** Returns the exception of the last run. */
  Optional<RuntimeException> failure() {
    return failure;
  }

  synchronized boolean isIdle() {
    return !running && !retrying;
  }

  private synchronized CompletableFuture<Boolean> begin() {
    CompletableFuture<Boolean> current = next;
    requested = false;
    if (!closed) {
      next = new CompletableFuture<>();
    }
    return current;
  }

  private void run() {
    CompletableFuture<Boolean> current = begin();
    boolean finished = false;
    boolean returned = false;
    try {
      finished = step.getAsBoolean();
      returned = true;
      recover();
    } catch (RuntimeFailure | ProtocolFailure failed) {
      failure = Optional.of(failed);
    } finally {
      end(finished);
      current.complete(returned);
    }
  }

  /** Runs once more after a failure, for the calls of {@link #wake} that were ignored. */
  private void recover() {
    if (failure.isPresent()) {
      failure = Optional.empty();
      wake();
    }
  }

  private synchronized void end(boolean finished) {
    running = false;
    if (finished) {
      delayMillis = MIN_DELAY_MILLIS;
    }
    if (requested) {
      var _ = request();
    } else if (!finished && !retrying) {
      retrying = true;
      CoarseTimer.after(Duration.ofMillis(delayMillis), this::retry);
      delayMillis = Math.min(2 * delayMillis, MAX_DELAY_MILLIS);
    }
  }

  private synchronized void retry() {
    retrying = false;
    var _ = request();
  }

  /** Starts no further run. */
  synchronized void close() {
    closed = true;
    var _ = next.completeAsync(() -> false, CoarseTimer.ON_VIRTUAL_THREADS);
  }
}

package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.retries.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts an asynchronous step on a virtual thread when it is requested, one run at a time, and
 * repeats it with exponential backoff until it has finished its work. Thread-safe.
 */
final class RetryLoop {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));

  private final Scheduler scheduler;
  private final Supplier<CompletionStage<Boolean>> step;
  private final Runnable afterStep;

  /** The result of the next run, if somebody has asked for it. */
  private @Nullable CompletableFuture<Boolean> next;

  private boolean requested;
  private boolean running;
  private boolean retrying;
  private boolean closed;
  private Duration delay = BACKOFF.first();
  private volatile Optional<RuntimeException> failure = Optional.empty();

  /**
   * Creates an idle loop.
   *
   * @param step completes with false or fails if it must be repeated
   */
  RetryLoop(Scheduler scheduler, Supplier<CompletionStage<Boolean>> step) {
    this(scheduler, step, () -> {});
  }

  /**
   * Creates an idle loop with an action that follows each run.
   *
   * @param afterStep runs when the loop can take the next step; must not block
   */
  RetryLoop(Scheduler scheduler, Supplier<CompletionStage<Boolean>> step, Runnable afterStep) {
    this.scheduler = scheduler;
    this.step = step;
    this.afterStep = afterStep;
  }

  /**
   * Requests a run that begins after this call. Completes on a virtual thread, with false if that
   * run fails.
   */
  synchronized CompletableFuture<Boolean> request() {
    CompletableFuture<Boolean> result = next == null ? new CompletableFuture<>() : next;
    if (closed) {
      result.complete(false);
    } else {
      next = result;
      start();
    }
    return result;
  }

  /** Requests a run, unless the last one has failed and will be repeated anyway. */
  void wake() {
    if (failure.isEmpty()) {
      start();
    }
  }

  /** Like {@link #wake}, but an idle loop starts its step on the calling thread. */
  void wakeHere() {
    if (failure.isEmpty() && claim()) {
      run();
    }
  }

  private void start() {
    if (claim()) {
      scheduler.execute(this::run);
    }
  }

  /** Requests a run, and returns true if the caller must start it. */
  private synchronized boolean claim() {
    requested = true;
    boolean idle = !running && !closed;
    running |= idle;
    return idle;
  }

  /** Returns the exception of the last run. */
  Optional<RuntimeException> failure() {
    return failure;
  }

  synchronized boolean isIdle() {
    return !running && !retrying;
  }

  private synchronized @Nullable CompletableFuture<Boolean> begin() {
    CompletableFuture<Boolean> current = next;
    requested = false;
    next = null;
    return current;
  }

  private void run() {
    CompletableFuture<Boolean> current = begin();
    CompletableFuture<Boolean> outcome =
        CompletableFuture.completedFuture(step).thenCompose(Supplier::get);
    var _ =
        outcome.whenComplete((_, failed) -> {
          if (failed == null) {
            onStepEnded(outcome, current);
          } else {
            // The scheduler logs an unexpected exception, which this stage would hide.
            scheduler.execute(() -> onStepEnded(outcome, current));
          }
        });
  }

  private void onStepEnded(
      CompletableFuture<Boolean> outcome, @Nullable CompletableFuture<Boolean> current) {
    boolean finished = false;
    boolean returned = false;
    try {
      finished = Stages.join(outcome);
      returned = true;
      recover();
    } catch (RuntimeFailure | ProtocolFailure failed) {
      failure = Optional.of(failed);
    } finally {
      end(finished);
      afterStep.run();
      completeLater(current, returned);
    }
  }

  private void completeLater(@Nullable CompletableFuture<Boolean> result, boolean value) {
    if (result != null) {
      scheduler.execute(() -> result.complete(value));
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
      delay = BACKOFF.first();
    }
    if (requested) {
      start();
    } else if (!finished && !retrying) {
      retrying = true;
      var _ = scheduler.after(delay, this::retry);
      delay = BACKOFF.next(delay);
    }
  }

  private synchronized void retry() {
    retrying = false;
    start();
  }

  /** Starts no further run. */
  synchronized void close() {
    closed = true;
    completeLater(begin(), false);
  }
}

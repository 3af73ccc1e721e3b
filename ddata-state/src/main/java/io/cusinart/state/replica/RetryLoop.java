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

/**
 * Starts an asynchronous step on a virtual thread when it is requested, one run at a time, and
 * repeats it with exponential backoff until it has finished its work. Thread-safe.
 */
final class RetryLoop {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));

  private final Scheduler scheduler;
  private final Supplier<CompletionStage<Boolean>> step;
  private CompletableFuture<Boolean> next = new CompletableFuture<>();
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
    this.scheduler = scheduler;
    this.step = step;
  }

  /** Requests a run that begins after this call. Completes with false if that run fails. */
  synchronized CompletableFuture<Boolean> request() {
    requested = true;
    if (!running && !closed) {
      running = true;
      scheduler.execute(this::run);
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
    CompletableFuture<Boolean> outcome =
        CompletableFuture.completedFuture(step).thenCompose(Supplier::get);
    var _ = outcome.whenComplete((_, _) -> scheduler.execute(() -> onStepEnded(outcome, current)));
  }

  private void onStepEnded(CompletableFuture<Boolean> outcome, CompletableFuture<Boolean> current) {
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
      delay = BACKOFF.first();
    }
    if (requested) {
      var _ = request();
    } else if (!finished && !retrying) {
      retrying = true;
      var _ = scheduler.after(delay, this::retry);
      delay = BACKOFF.next(delay);
    }
  }

  private synchronized void retry() {
    retrying = false;
    var _ = request();
  }

  /** Starts no further run. */
  synchronized void close() {
    closed = true;
    var _ = next.completeAsync(() -> false, scheduler::execute);
  }
}

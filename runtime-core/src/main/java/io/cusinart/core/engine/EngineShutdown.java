package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.jobs.JobReporter;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Closes an engine: waits for its tasks, and cancels those that remain. Thread-safe. */
final class EngineShutdown {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** Time for which an aborted engine waits until the workers confirm its cancellations. */
  private static final Duration ABORT_TIMEOUT = Duration.ofMillis(300);

  /** Time for which a closing engine tries to reach the worker of an actor. */
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

  private final PendingTasks pendingTasks;
  private final CompletableFuture<JobServices> services;
  private final CompletableFuture<JobReporter> reporter;
  private final Duration cancelGrace;
  private final AtomicBoolean cancellationReported = new AtomicBoolean();
  private volatile boolean started;
  private volatile boolean cancelled;

  /** Completes with the time of the abort. */
  private final CompletableFuture<Long> abortedNanos = new CompletableFuture<>();

  /**
   * Creates the shutdown of an open engine.
   *
   * @param services completes when the node's services have started
   */
  EngineShutdown(
      PendingTasks pendingTasks, CompletableFuture<JobServices> services, Duration cancelGrace) {
    this.pendingTasks = pendingTasks;
    this.services = services;
    this.reporter = services.thenApply(JobServices::reporter);
    this.cancelGrace = cancelGrace;
  }

  /** Tests if the engine has cancelled its tasks. */
  boolean hasCancelled() {
    return cancelled;
  }

  /** Returns whether the engine rejects new tasks. */
  boolean hasStarted() {
    return started;
  }

  /** Tests if a closing engine still repeats calls of an actor that it first sent at this time. */
  boolean mayRetry(long startNanos) {
    return !cancelled && System.nanoTime() - startNanos < RETRY_TIMEOUT.toNanos();
  }

  /** Closes the engine. Blocks, except on a thread that runs a task. */
  void close(Duration timeout) {
    started = true;
    if (BodyThreads.isCurrent()) {
      // Closes on another thread, because a task body that blocked here might wait for itself.
      Thread.ofVirtual().name("cusinart-close-engine").start(() -> closeWithin(timeout));
    } else {
      closeWithin(timeout);
    }
  }

  /** Cancels all tasks now, and shortens the waits of {@link #close}. Idempotent. */
  void abort() {
    if (abortedNanos.complete(System.nanoTime())) {
      int open = pendingTasks.tasksOut();
      // The jobs end before the engine rejects their tasks, which would count as failures.
      var _ = reporter.thenAccept(JobReporter::cancelRunning);
      started = true;
      cancelAll();
      if (open > 0) {
        notice("the program was stopped; tasks cancelled: " + open);
      }
    }
  }

  private void closeWithin(Duration timeout) {
    if (timeout.isPositive() && services.isDone()) {
      awaitCalls(services.resultNow().actors(), timeout);
    }
    if (!awaitEmpty(timeout)) {
      int open = pendingTasks.tasksOut();
      cancelAll();
      if (open > 0 && !abortedNanos.isDone() && !cancellationReported.getAndSet(true)) {
        notice(
            "the engine was closed before all tasks had ended; tasks cancelled: %s; wait for their results before you close it"
                .formatted(open));
      }
      awaitEmpty(cancelGrace.multipliedBy(2));
    }
    long reused = pendingTasks.takeReusedCount();
    if (reused > 0) {
      notice(
          "results of single tasks reused from the result store: %s; %s"
              .formatted(reused, JobReporter.RECOMPUTE_ADVICE));
    }
  }

  /**
   * Waits for the tells of the node's program, and on a client for the other calls while their
   * queues shrink. The wait ends because no call is added, and each batch has a timeout.
   */
  private void awaitCalls(SpawnedActors actors, Duration patience) {
    boolean shrinks =
        Polling.await(
            Duration.ofDays(30),
            POLL_INTERVAL,
            () -> abortedNanos.isDone() || !actors.hasUnansweredTells());
    while (shrinks
        && !abortedNanos.isDone()
        && actors.hasUnansweredCalls()
        && !actors.isOnWorker()) {
      long before = actors.budget.totalBytes();
      shrinks =
          Polling.await(
              patience,
              POLL_INTERVAL,
              () -> abortedNanos.isDone() || actors.budget.totalBytes() < before || before == 0);
    }
  }

  /** Ends the jobs first, which would otherwise count their cancelled tasks as failures. */
  private void cancelAll() {
    cancelled = true;
    var _ = reporter.thenAccept(JobReporter::cancelRunning);
    pendingTasks.cancelAll(Outcome.Cause.SUBMITTER_CLOSED);
  }

  private void notice(String text) {
    var _ = reporter.thenAccept(each -> each.notice(text));
  }

  private boolean awaitEmpty(Duration timeout) {
    Polling.await(timeout, POLL_INTERVAL, () -> isEmpty() || isAbortOver());
    return pendingTasks.tasksOut() == 0;
  }

  /** Between two batches, the calls of an actor have no task. */
  private boolean isEmpty() {
    return pendingTasks.tasksOut() == 0
        && !(services.isDone() && services.resultNow().actors().hasUnansweredCalls());
  }

  private boolean isAbortOver() {
    return abortedNanos.isDone()
        && System.nanoTime() - abortedNanos.resultNow() > ABORT_TIMEOUT.toNanos();
  }
}

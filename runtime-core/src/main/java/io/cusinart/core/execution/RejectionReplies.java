package io.cusinart.core.execution;

import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.ExecutionSettings;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Builds the replies that reject an attempt, with the reason and a hint when to try again.
 * Thread-safe.
 *
 * @param settings the current settings
 * @param serviceNanos recent average run time of a task
 */
record RejectionReplies(
    NodeId node, Supplier<ExecutionSettings> settings, LongSupplier serviceNanos) {

  private static final Duration MAX_RETRY_AFTER = Duration.ofSeconds(30);

  /** Rejects a task because the node shuts down. */
  Reply.Refused closing(Request.RunTask task) {
    return reject(
        task,
        Outcome.Reason.SHUTTING_DOWN,
        TimeUnit.SECONDS.toNanos(1),
        "node %s is shutting down".formatted(node));
  }

  /** Rejects a task because the node restarts as soon as its tasks have ended. */
  Reply.Refused restarting(Request.RunTask task) {
    return reject(
        task,
        Outcome.Reason.SHUTTING_DOWN,
        TimeUnit.SECONDS.toNanos(1),
        "node %s is shutting down for a restart; see `cusinart status`".formatted(node));
  }

  /** Rejects a task because the node needs its last file descriptors for itself. */
  Reply.Refused noDescriptors(Request.RunTask task) {
    return reject(
        task,
        Outcome.Reason.QUEUE_FULL,
        TimeUnit.SECONDS.toNanos(2),
        "tasks have used up the file descriptors of node %s (ulimit -n); close what they open or use `submit --isolate`, and run `cusinart restart %s`"
            .formatted(node, node));
  }

  /** Rejects a task because its submitter has left the cluster. */
  static Reply.Refused submitterGone(Request.RunTask task) {
    return reject(
        task,
        Outcome.Reason.SHUTTING_DOWN,
        MAX_RETRY_AFTER.toNanos(),
        "the submitter of the task has left the cluster; submit the task from a member");
  }

  /** Rejects a task because its declared memory is not free, although no other task runs. */
  Reply.Refused tooLittleMemory(Request.RunTask task, long freeBytes, long maxBytes) {
    return reject(
        task,
        Outcome.Reason.NO_ELIGIBLE_NODE,
        TimeUnit.SECONDS.toNanos(1),
        String.format(
            Locale.ROOT,
            "node %s has %d of %d MiB of heap free but the task declares %d MiB; keep less data on"
                + " the node, declare less or raise the heap with `up --heap` or -Xmx",
            node,
            freeBytes >> 20,
            maxBytes >> 20,
            Math.ceilDiv(task.memoryBytes(), 1 << 20)));
  }

  /** Rejects an attempt for the reason that a worker pool gave. */
  Reply.Refused notAdmitted(TaskAttempt attempt, WorkerPool pool, PoolAdmission.Result result) {
    Request.RunTask task = attempt.task();
    return switch (result) {
      case ADMITTED, CLOSED -> closing(task);
      case TOO_MANY_TASKS ->
          reject(
              task,
              Outcome.Reason.QUEUE_FULL,
              tenthOfQueueNanos(task),
              String.format(
                  Locale.ROOT,
                  "node %s has %d waiting tasks, which is its limit"
                      + " (cusinart.execution.queue-bound)",
                  node,
                  settings.get().queueBound()));
      case BACKLOG_TOO_LONG ->
          reject(
              task,
              Outcome.Reason.QUEUE_FULL,
              pool.untilRoomNanos(attempt),
              "node %s has a backlog of %s for each thread, and this task would exceed the limit (cusinart.execution.backlog-bound)"
                  .formatted(node, pool.backlog()));
      case STUCK ->
          reject(
              task,
              Outcome.Reason.QUEUE_FULL,
              MAX_RETRY_AFTER.toNanos(),
              String.format(
                  Locale.ROOT,
                  "%d tasks ignore their cancellation on node %s, which is its limit"
                      + " (cusinart.execution.max-stuck); fix them or use `submit --isolate`, and run `cusinart restart %s`",
                  pool.counts().stuck(),
                  node,
                  node));
      case DEADLINE_UNREACHABLE ->
          reject(
              task,
              Outcome.Reason.DEADLINE_UNREACHABLE,
              pool.minWaitNanos(attempt),
              "the task would wait for %s on node %s, but its deadline is in %s"
                  .formatted(
                      Duration.ofNanos(pool.minWaitNanos(attempt)),
                      node,
                      Duration.ofNanos(task.remainingNanos())));
    };
  }

  /**
   * Returns the time to complete a tenth of the queue. Computed in floating point, because the
   * value for long queues of long tasks exceeds a long.
   */
  private long tenthOfQueueNanos(Request.RunTask task) {
    ExecutionSettings now = settings.get();
    int threads = task.blocking() ? now.blockingThreads() : now.effectiveCpuThreads();
    return (long) ((double) now.queueBound() * serviceNanos.getAsLong() / threads / 10);
  }

  private static Reply.Refused reject(
      Request.RunTask task, Outcome.Reason reason, long retryNanos, String detail) {
    long retry = Math.clamp(retryNanos, 1_000_000, MAX_RETRY_AFTER.toNanos());
    return new Reply.Refused(task.key(), reason, detail, Duration.ofNanos(retry));
  }
}

package io.cusinart.core.execution;

import io.cusinart.core.settings.LaneSettings;
import java.time.Duration;

/**
 * Decides which tasks a worker pool admits, and estimates how long they will wait. Pure; not
 * thread-safe.
 */
final class PoolAdmission {

  /**
   * Minimum fraction of the backlog limit that must be completed before a rejected submitter tries
   * again. An earlier retry would probably be rejected too.
   */
  private static final double MIN_RETRY_PART = 0.1;

  /** Result of offering a task. */
  enum Result {
    ADMITTED,
    CLOSED,
    /** The queue has its maximum number of tasks. */
    TOO_MANY_TASKS,
    /** The queue has its maximum of predicted run time. */
    BACKLOG_TOO_LONG,
    /** The deadline would pass while the task waits. */
    DEADLINE_UNREACHABLE,
    /** The limit of bodies that ignore their cancellation is reached. */
    STUCK
  }

  private final PredictionAccuracy accuracy = new PredictionAccuracy();
  private final NestedQueue<TaskAttempt> queue;
  private int threads;
  private LaneSettings limits;

  /**
   * Creates the admission control of an empty queue with these limits and this number of threads.
   */
  PoolAdmission(int threads, int queueBound, LaneSettings limits) {
    this.threads = threads;
    this.limits = limits;
    this.queue = new NestedQueue<>(queueBound, maxBacklogNanos());
    queue.threadShares().setPoolThreads(threads);
  }

  /** Changes the limits. Waiting tasks stay. */
  void adapt(int newThreads, int queueBound, LaneSettings newLimits) {
    threads = newThreads;
    limits = newLimits;
    queue.threadShares().setPoolThreads(threads);
    queue.setLimits(queueBound, maxBacklogNanos());
  }

  private long maxBacklogNanos() {
    return (long) ((double) limits.backlogBound().toNanos() * threads);
  }

  /** Returns the tasks that were admitted and have not started. */
  NestedQueue<TaskAttempt> queue() {
    return queue;
  }

  /** Adds a task to the queue if the result is {@code ADMITTED}. */
  Result offer(TaskAttempt attempt) {
    if (attempt.task().remainingNanos() < minWaitNanos(attempt)) {
      return Result.DEADLINE_UNREACHABLE;
    }
    if (queue.offer(attempt)) {
      return Result.ADMITTED;
    }
    return queue.levelOf(attempt).hasMaxTasks() ? Result.TOO_MANY_TASKS : Result.BACKLOG_TOO_LONG;
  }

  /**
   * Returns a lower bound of the time that this task would wait. Only tasks that are sure to run
   * before it are counted, and only after predictions have proved accurate on this node. The run
   * time of the task itself is not included, because its prediction may be wrong, and the only way
   * to find out is to run the task.
   */
  long minWaitNanos(TaskAttempt attempt) {
    return accuracy.reliablyExpected(queue.levelOf(attempt).aheadNanos(attempt)) / threads;
  }

  /**
   * Returns the total predicted run time of the waiting tasks, divided by the number of threads.
   */
  Duration backlog() {
    return Duration.ofNanos(queue.waitingNanos() / threads);
  }

  /**
   * Returns when to retry this task: when the queue is expected to have space for it, but not
   * before a tenth of the backlog limit is completed.
   */
  long untilRoomNanos(TaskAttempt attempt) {
    double bound = (double) limits.backlogBound().toNanos();
    double excess = (double) queue.levelOf(attempt).excessNanos(attempt) / threads;
    return accuracy.expected((long) Math.max(excess, bound * MIN_RETRY_PART));
  }

  /** Records a run time with its prediction, to learn how accurate predictions are. */
  void recordRun(long predictedNanos, long ranNanos) {
    accuracy.recordRun(predictedNanos, ranNanos);
  }
}

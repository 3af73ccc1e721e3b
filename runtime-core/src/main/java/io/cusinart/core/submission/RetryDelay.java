package io.cusinart.core.submission;

import io.cusinart.core.submission.task.TaskAction;
import io.cusinart.core.support.retries.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The delay before the next attempt of a task whose body threw.
 *
 * <p>The back-off grows from 50 ms to 2 s, and half of it is random.
 */
final class RetryDelay {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  private RetryDelay() {}

  static long nanosOf(TaskAction.Pause pause, RandomGenerator random) {
    return pause.minNanos() + BACKOFF.withJitterAfter(pause.failures(), random).toNanos();
  }
}

package io.cusinart.core.submission;

import io.cusinart.core.internal.retries.Backoff;
import io.cusinart.core.task.TaskAction;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** The delay before the next attempt of a task whose body threw. */
final class RetryDelay {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  private RetryDelay() {}

  static long nanosOf(TaskAction.Pause pause, RandomGenerator random) {
    return pause.minNanos() + BACKOFF.withJitterAfter(pause.failures(), random).toNanos();
  }
}

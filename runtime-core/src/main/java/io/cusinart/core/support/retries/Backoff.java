package io.cusinart.core.support.retries;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Exponential backoff: each delay is twice the previous one, up to a maximum. Immutable. */
public record Backoff(Duration first, Duration max) {

  /** Returns the delay that follows the given one. */
  public Duration next(Duration previous) {
    Duration doubled = previous.multipliedBy(2);
    return doubled.compareTo(max) < 0 ? doubled : max;
  }

  /** Returns the delay after this many consecutive failures. */
  public Duration after(int failures) {
    Duration delay = first;
    for (int i = 1; i < failures && delay.compareTo(max) < 0; i++) {
      delay = next(delay);
    }
    return delay;
  }

  /**
   * Returns the delay after this many failures, less a random part of up to one half, so that
   * operations that failed together are not retried together.
   */
  public Duration withJitterAfter(int failures, RandomGenerator random) {
    long half = after(failures).toNanos() / 2;
    return Duration.ofNanos(half + random.nextLong(half + 1));
  }
}

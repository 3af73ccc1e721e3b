package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.LatencyGradient.Trend;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Finds the number of concurrent tasks for a caller that has not given one. Pure; not thread-safe.
 *
 * <p>There is no limit until the {@link LatencyGradient} shows that tasks queue for something. Then
 * the limit is their throughput times a target latency well below the timeout, by Little's law
 * (1961). Quick, failing and hanging tasks say nothing about a queue, and are no samples.
 */
final class AdaptiveConcurrency {

  static final int UNLIMITED = Integer.MAX_VALUE;

  private static final double MAX_QUEUE_SECONDS = 10;

  // The factors by which a limit grows in each round of tasks, once they no longer seem to queue.
  private static final double MIN_GROWTH = 1.05;
  private static final double MAX_GROWTH = 2;

  /** Fewer tasks show no gradient, so the limit is lower only if the timeout requires it. */
  private static final int MIN_LIMIT = 16;

  /** The share of the timeout that tasks may take on average below that limit. */
  private static final double SAFE_SHARE = 0.6;

  private static final int RECENT_SAMPLES = 32;

  /** Fewer consecutive timeouts may be due to the entities, rather than to their number. */
  private static final int TIMEOUTS_OF_OVERLOAD = 96;

  private static final double REVIEW_SECONDS = 0.1;
  private static final double MEMORY_SECONDS = 60;

  private record Sample(int concurrency, double seconds) {}

  private final double timeoutSeconds;
  private final double queueSeconds;
  private final LatencyGradient gradient = new LatencyGradient();
  private final Deque<Sample> recent = new ArrayDeque<>();
  private double shortestSeconds;
  private int limit = UNLIMITED;
  private boolean saturated;
  private boolean changed;
  private long lastSuccessfulAttempt;
  private int timeouts;

  /** The time of the last timeout of a task that may have been in a queue. */
  private long timedOutNanos;

  private long reviewedNanos;

  /** The last time at which a slow task finished, or the limit was exceeded or doubled. */
  private long progressNanos;

  /** The last time at which the limit was in use, or without a limit, that of the last sample. */
  private long neededNanos;

  AdaptiveConcurrency(Duration timeout, long nowNanos) {
    this.timeoutSeconds = timeout.getSeconds() + timeout.getNano() / 1e9;
    this.queueSeconds = Math.min(MAX_QUEUE_SECONDS, timeoutSeconds / 6);
    this.timedOutNanos = nowNanos;
    this.reviewedNanos = nowNanos;
  }

  void onSuccess(DueAttempt attempt, long nowNanos) {
    double seconds = secondsBetween(attempt.startNanos(), nowNanos);
    lastSuccessfulAttempt = Math.max(lastSuccessfulAttempt, attempt.number());
    if (attempt.startNanos() - timedOutNanos < 0) {
      progressNanos = nowNanos;
      return; // Tasks ahead of it have left the queue unfinished, so it overstates the throughput.
    }
    timeouts = 0;
    if (seconds >= queueSeconds / 10) {
      shortestSeconds = recent.isEmpty() ? seconds : Math.min(shortestSeconds, seconds);
      gradient.add(attempt.concurrency(), seconds);
      recent.addLast(new Sample(attempt.concurrency(), seconds));
      if (recent.size() > RECENT_SAMPLES) {
        recent.removeFirst();
      }
      changed = true;
      progressNanos = nowNanos;
      neededNanos = limit == UNLIMITED ? nowNanos : neededNanos;
    }
  }

  /** Detects a queue so slow that its tasks time out before they show a gradient. */
  void onTimeout(DueAttempt attempt, long nowNanos) {
    if (attempt.number() < lastSuccessfulAttempt) {
      return; // A later task has overtaken it, so it was hanging and not waiting for its turn.
    }
    timedOutNanos = nowNanos;
    if (++timeouts == TIMEOUTS_OF_OVERLOAD && !recent.isEmpty()) {
      gradient.clear();
      saturated = true;
      changed = true;
    }
  }

  /** Returns the limit. Must be called about once a second, or more often. */
  int update(int running, long nowNanos) {
    if (changed && secondsBetween(reviewedNanos, nowNanos) >= REVIEW_SECONDS) {
      changed = false;
      reviewedNanos = nowNanos;
      review();
    }
    // Some places are always empty, while their next entities are being leased.
    boolean needed = running > limit / 2;
    neededNanos = needed ? nowNanos : neededNanos;
    progressNanos = running > limit ? nowNanos : progressNanos;
    if (secondsBetween(neededNanos, nowNanos) > MEMORY_SECONDS + targetSeconds()) {
      reset();
    } else if (needed && secondsBetween(progressNanos, nowNanos) > 3 * targetSeconds()) {
      // The tasks have become quick, or hanging ones have taken all places.
      limit *= 2;
      progressNanos = nowNanos;
    }
    return limit;
  }

  private void review() {
    Trend trend = gradient.findTrend();
    saturated = trend == Trend.UNKNOWN ? saturated : trend == Trend.RISING;
    if (saturated || limit != UNLIMITED) {
      double concurrency = recent.stream().mapToInt(Sample::concurrency).average().orElseThrow();
      double seconds = recent.stream().mapToDouble(Sample::seconds).average().orElseThrow();
      double growth = Math.clamp(timeoutSeconds / 2 / seconds, MIN_GROWTH, MAX_GROWTH);
      double gain = Math.max(targetSeconds() / seconds, saturated ? 0 : growth);
      double floor = Math.clamp(concurrency / seconds * SAFE_SHARE * timeoutSeconds, 1, MIN_LIMIT);
      limit = (int) Math.max(floor, concurrency * gain);
    }
  }

  /** Exceeds the duration of a task that does not wait, so that unused capacity is found. */
  private double targetSeconds() {
    double slack = Math.min(shortestSeconds, (timeoutSeconds - shortestSeconds) / 5);
    return Math.max(queueSeconds, shortestSeconds + slack);
  }

  /** Forgets a backlog that has ended, because the tasks of the next one may differ. */
  private void reset() {
    gradient.clear();
    recent.clear();
    limit = UNLIMITED;
    saturated = false;
    changed = false;
  }

  private static double secondsBetween(long fromNanos, long toNanos) {
    return (toNanos - fromNanos) / 1e9;
  }
}

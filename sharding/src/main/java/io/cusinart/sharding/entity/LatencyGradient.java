package io.cusinart.sharding.entity;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tells whether tasks take longer when more of them run. Pure; not thread-safe.
 *
 * <p>The gradient is the least-squares slope of the logarithm of a task's duration over that of the
 * concurrency at its start. It is 0 for independent tasks, however slow or unequal, and approaches
 * 1 for tasks that queue, of which more finish no more per second.
 */
final class LatencyGradient {

  enum Trend {
    RISING,
    FLAT,
    UNKNOWN
  }

  /** Well below 1, because a caller may cause only a part of a server's load. */
  private static final double THRESHOLD = 0.25;

  private static final double STANDARD_ERRORS = 4;

  /** Added to the squared residuals, so that a few samples that lie on a line prove little. */
  private static final double PRIOR_SQUARES = 0.05;

  /** Equal tasks leave a pool in waves, and the concurrency within one varies by a factor of 2. */
  private static final double MIN_LOG_RANGE = Math.log(3);

  private static final int MAX_SAMPLES = 8_192;

  private record Sample(double logConcurrency, double logSeconds) {}

  private final Deque<Sample> newestFirst = new ArrayDeque<>();

  void add(int concurrency, double seconds) {
    newestFirst.addFirst(new Sample(Math.log(concurrency), Math.log(seconds)));
    if (newestFirst.size() > MAX_SAMPLES) {
      newestFirst.removeLast();
    }
  }

  void clear() {
    newestFirst.clear();
  }

  /** Returns the trend of the fewest latest samples that have a significant one. */
  Trend findTrend() {
    var regression = new Regression();
    for (Sample sample : newestFirst) {
      regression.add(sample.logConcurrency(), sample.logSeconds());
      if (regression.isSignificant()) {
        return regression.slope() > THRESHOLD ? Trend.RISING : Trend.FLAT;
      }
    }
    return Trend.UNKNOWN;
  }

  /** A simple linear regression, with the updates of Welford's online algorithm (1962). */
  private static final class Regression {
    private int count;
    private double minX = Double.POSITIVE_INFINITY;
    private double maxX = Double.NEGATIVE_INFINITY;
    private double meanX;
    private double meanY;
    private double squaresX;
    private double squaresY;
    private double products;

    void add(double x, double y) {
      count++;
      minX = Math.min(minX, x);
      maxX = Math.max(maxX, x);
      double dx = x - meanX;
      double dy = y - meanY;
      meanX += dx / count;
      meanY += dy / count;
      squaresX += dx * (x - meanX);
      squaresY += dy * (y - meanY);
      products += dx * (y - meanY);
    }

    double slope() {
      return products / squaresX;
    }

    boolean isSignificant() {
      if (count < 3 || maxX - minX < MIN_LOG_RANGE) {
        return false;
      }
      double variance = (PRIOR_SQUARES + squaresY - slope() * products) / (count - 2);
      return Math.abs(slope() - THRESHOLD) > STANDARD_ERRORS * Math.sqrt(variance / squaresX);
    }
  }
}

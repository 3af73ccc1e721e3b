package io.cusinart.core.submission.scheduling;

/**
 * A scalar Kalman filter that estimates the logarithm of a positive quantity. Immutable.
 *
 * <p>With logarithms, a run that is three times too slow has the same weight as one that is three
 * times too fast. Since the variance is bounded from below, old observations lose their weight
 * exponentially.
 *
 * <p>The exponential of the mean logarithm is the median of a log-normal distribution, which is
 * below its mean. The run time of a backlog depends on the mean, so the ratio of mean to median is
 * learned as well.
 *
 * @param log estimated mean of the natural logarithm
 * @param variance variance of that estimate, in units of the variance of one observation
 * @param meanRatio ratio of the mean to the median
 * @param mean the estimated mean, {@code exp(log) * meanRatio}; precomputed because it is read
 *     often
 */
record LogNormalEstimate(double log, double variance, double meanRatio, double mean) {

  /**
   * Maximum innovation, as a logarithm. Without this limit, a single very slow run would distort
   * the estimate for a hundred runs.
   */
  private static final double MAX_INNOVATION = Math.log(32);

  /**
   * Lower bound of the variance. It keeps the gain at about 1/10 or more, so that the estimate
   * follows changes.
   */
  private static final double MIN_VARIANCE = 1.0 / 10;

  private LogNormalEstimate(double log, double variance, double meanRatio) {
    this(log, variance, meanRatio, Math.exp(log) * meanRatio);
  }

  /** Creates an estimate from a first value. */
  static LogNormalEstimate first(double log, double variance) {
    return new LogNormalEstimate(log, variance, 1);
  }

  /** Clamps an innovation to {@link #MAX_INNOVATION} in both directions. */
  static double clampInnovation(double innovation) {
    return Math.clamp(innovation, -MAX_INNOVATION, MAX_INNOVATION);
  }

  /**
   * Returns the estimate after one more observation: the update step of the filter.
   *
   * @param innovation observed minus expected logarithm
   * @param gain Kalman gain, 0 to 1
   */
  LogNormalEstimate update(double innovation, double gain) {
    double ratio = meanRatio + gain / 2 * (Math.exp(innovation) - meanRatio);
    return new LogNormalEstimate(
        log + gain * innovation, Math.max(MIN_VARIANCE, variance * (1 - gain)), ratio);
  }

  /**
   * Returns an estimate that has reverted to a common mean, with a correspondingly larger variance:
   * the prediction step of the filter.
   *
   * @param common logarithm to which the estimate reverts
   * @param kept fraction of the deviation that remains, 0 to 1
   */
  LogNormalEstimate revertTo(double common, double kept) {
    double ratio = 1 + (meanRatio - 1) * kept;
    return new LogNormalEstimate(common + (log - common) * kept, variance + 1 - kept, ratio);
  }

  /** Returns the estimate of a quantity whose logarithm is larger by this amount. */
  LogNormalEstimate shift(double by) {
    return by == 0 ? this : new LogNormalEstimate(log + by, variance, meanRatio);
  }

  /** Returns an estimate whose logarithm is clamped to this range. */
  LogNormalEstimate clamp(double least, double most) {
    return new LogNormalEstimate(Math.clamp(log, least, most), variance, meanRatio);
  }
}

package io.cusinart.core.submission.scheduling;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Learned run times of one class of computations: for each size, the ratio of measured to declared
 * run time. Any number of threads may predict while one thread learns.
 *
 * <p>A size combines the binary orders of magnitude of the input's bytes and of the declared time,
 * since either may be the only one that grows with the work. If the input is a number that
 * determines the amount of work, its length is always the same. If the declared time is a constant,
 * it does not depend on the input.
 *
 * <p>Ratios are learned instead of times, so that inputs of one size with different declared times
 * keep their proportion. For a class that declares nothing, the ratio is relative to {@code
 * unknown-run}.
 *
 * <p>A size without measurements uses the mean ratio of the others, with one limit. The run time of
 * a small input is mostly fixed overhead, such as opening a connection, which does not grow with
 * the input. The declared time is therefore multiplied by at most {@link #MAX_EXTRAPOLATED_RATIO}.
 * Beyond that, the overhead measured in other runs is added as a constant.
 */
final class RunTimeEstimates {

  /** Maximum number of sizes per class; the least recently measured are removed first. */
  static final int MAX_SIZES = 128;

  /**
   * Largest ratio that is assumed to apply to every size; a larger one is assumed to come from
   * fixed overhead.
   */
  private static final double MAX_EXTRAPOLATED_RATIO = 4;

  /** Maximum innovation, as a logarithm, that is used from a slow first run on a node. */
  private static final double MAX_COLD_INNOVATION = Math.log(2);

  /**
   * Maximum mean squared innovation that can be explained by differences between nodes. If it is
   * larger, the size does not determine the work, and the run times say almost nothing about a
   * node.
   */
  private static final double EXPECTED_SQUARED_INNOVATION = 1.5;

  /** Time that the first run on a node may spend on loading classes and opening connections. */
  private static final double COLD_NANOS = 1e9;

  /**
   * The best available measure of the amount of work.
   *
   * @param inputBytes size of the input
   * @param declared whether a run time was declared
   * @param prior declared nanoseconds, or those of an unknown run
   */
  record Size(long inputBytes, boolean declared, double prior) {

    private int key() {
      int ofBytes = Long.SIZE - Long.numberOfLeadingZeros(inputBytes);
      return ofBytes * Long.SIZE + (declared ? 1 + Math.max(0, Math.getExponent(prior)) : 0);
    }
  }

  /**
   * One measured run.
   *
   * @param size amount of work
   * @param input distinguishes inputs of equal size
   * @param log logarithm of the measured nanoseconds
   * @param nodeFactor estimated factor of the node at that time
   * @param cold whether it was the first run of its class on the node
   */
  record Run(Size size, int input, double log, double nodeFactor, boolean cold) {}

  /** The estimates of one size. */
  private static final class SizeEstimate {
    /** Ratio of measured to declared run time, before division by the mean node factor. */
    volatile @Nullable LogNormalEstimate ratio;

    volatile RecentRuns recent = RecentRuns.NONE;

    /** Moving average of the squared innovations. Used only by the learning thread. */
    double squaredInnovation;
  }

  /**
   * The ratio over all sizes, and the mean logarithm of the declared times for which it was
   * learned.
   */
  private record Correction(LogNormalEstimate ratio, double logPrior) {}

  private static final Supplier<SizeEstimate> NEW_ESTIMATE = SizeEstimate::new;

  private final BoundedLruMap<Integer, SizeEstimate> sizes = new BoundedLruMap<>(MAX_SIZES);

  // There are two corrections, because runs without a declared time say nothing about declared
  // times, and vice versa.
  private volatile @Nullable Correction ofDeclared;
  private volatile @Nullable Correction ofUndeclared;

  /**
   * Returns the predicted nanoseconds before multiplication with the mean node factor; for a new
   * class, the declared ones.
   */
  double predict(Size size) {
    SizeEstimate known = sizes.get(size.key());
    LogNormalEstimate ratio = known == null ? null : known.ratio;
    return ratio == null ? extrapolate(size) : size.prior() * ratio.mean();
  }

  private double extrapolate(Size size) {
    double prior = size.prior();
    Correction others = size.declared() ? ofDeclared : ofUndeclared;
    if (others == null) {
      return prior;
    }
    double factor = others.ratio().mean();
    double fixed = Math.exp(others.logPrior()) * (factor - 1);
    return Math.min(prior * factor, Math.max(prior * MAX_EXTRAPOLATED_RATIO, prior + fixed));
  }

  /** Returns the recent runs of this size, which may be none. */
  RecentRuns recent(Size size) {
    SizeEstimate known = sizes.get(size.key());
    return known == null ? RecentRuns.NONE : known.recent;
  }

  boolean hasRun(Size size) {
    return sizes.get(size.key()) != null;
  }

  /**
   * Learns from one run and divides the innovation between this size and the node.
   *
   * <p>A first run on a node that was slower than expected changes little, because most of the
   * excess may be one-time work. A fast first run counts like any other.
   *
   * @param speed estimate of the node's factor before this run
   * @return the estimate of the node's factor after this run
   */
  LogNormalEstimate learn(Run run, LogNormalEstimate speed) {
    double logPrior = Math.log(run.size().prior());
    double expected = Math.log(predict(run.size())) - logPrior;
    double raw = run.log() - speed.log() - logPrior;
    boolean slowStart = run.cold() && raw > expected;
    if (slowStart) {
      double warmNanos = Math.max(1, Math.exp(run.log()) - COLD_NANOS);
      double warm = Math.log(warmNanos) - speed.log() - logPrior;
      raw = Math.max(Math.min(raw, expected + MAX_COLD_INNOVATION), warm);
    } else {
      updateCorrection(run.size().declared(), raw, logPrior);
    }
    SizeEstimate size = sizes.use(run.size().key(), NEW_ESTIMATE);
    LogNormalEstimate base = size.ratio;
    boolean firstWarm = !run.cold() && size.recent.isEmpty();
    if (!run.cold()) {
      size.recent = size.recent.with(run);
    }
    if (base == null || (firstWarm && raw > base.log())) {
      size.ratio = LogNormalEstimate.first(raw, 1 + speed.variance());
      return speed;
    }
    double innovation = LogNormalEstimate.clampInnovation(raw - base.log());
    double variance = base.variance() + speed.variance() + 1;
    size.ratio = base.update(innovation, base.variance() / variance);
    size.squaredInnovation +=
        base.variance()
            / (base.variance() + 1)
            * (innovation * innovation - size.squaredInnovation);
    double unexplained = Math.max(0, size.squaredInnovation - EXPECTED_SQUARED_INNOVATION);
    double weight = 1 / (1 + unexplained * unexplained);
    return slowStart ? speed : speed.update(innovation, weight * speed.variance() / variance);
  }

  /** Adds an offset to the logarithms of all ratios to which this run contributed. */
  void shift(Run run, double log) {
    SizeEstimate size = sizes.get(run.size().key());
    LogNormalEstimate ratio = size == null ? null : size.ratio;
    if (size != null && ratio != null) {
      size.ratio = ratio.shift(log);
    }
    boolean declared = run.size().declared();
    Correction others = declared ? ofDeclared : ofUndeclared;
    if (others != null) {
      setCorrection(declared, new Correction(others.ratio().shift(log), others.logPrior()));
    }
  }

  private void updateCorrection(boolean declared, double raw, double logPrior) {
    Correction old = declared ? ofDeclared : ofUndeclared;
    if (old == null) {
      setCorrection(declared, new Correction(LogNormalEstimate.first(raw, 1), logPrior));
      return;
    }
    LogNormalEstimate ratio = old.ratio();
    double gain = ratio.variance() / (ratio.variance() + 1);
    double innovation = LogNormalEstimate.clampInnovation(raw - ratio.log());
    double typical = old.logPrior() + gain * (logPrior - old.logPrior());
    setCorrection(declared, new Correction(ratio.update(innovation, gain), typical));
  }

  private void setCorrection(boolean declared, Correction correction) {
    if (declared) {
      ofDeclared = correction;
    } else {
      ofUndeclared = correction;
    }
  }
}

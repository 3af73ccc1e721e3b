package io.cusinart.core.submission.scheduling;

import io.cusinart.api.ComputationCost;
import io.cusinart.core.settings.SchedulingSettings;
import java.util.Comparator;

/**
 * Learned run times: the time that a computation takes on an average node, and the relative speed
 * of each node. Thread-safe; predictions take no lock.
 *
 * <p>The model is a Kalman filter on logarithms. A run time is modelled as base × node factor ×
 * noise, so that its logarithm is the sum of two hidden states and noise. Each state is a scalar
 * estimate with a variance ({@link LogNormalEstimate}); covariances are neglected. The innovation,
 * the difference between a measured run and its prediction, is divided between the two states in
 * proportion to their variances. A new computation thus learns its base without affecting a
 * well-known node, and a new node learns its factor from well-known computations.
 *
 * <p>Only the product is observable: doubling all bases and halving all factors would predict the
 * same. Factors are therefore relative to their geometric mean over the known nodes, and a node
 * without measurements is average.
 *
 * <p>For the same reason, the mean of the factors can drift while the measured bases drift the
 * opposite way and the others stay behind. Noise causes a slow drift. Restarted nodes cause a fast
 * one, because their slow first runs change only the node's factor, and the faster runs that follow
 * change the base too. Each run therefore moves the mean of the factors a little towards its
 * reference value and the measured base the opposite way, which leaves the prediction for it
 * unchanged. The reference value changes only during the first runs on a node.
 *
 * <p>A base is the declared run time (or {@code unknown-run} if none is declared) times a
 * correction learned for the class of the computation and the size, see {@link RunTimeEstimates}.
 * For a size without measurements, the base is a guess, which is good enough to choose between
 * nodes but not to reject a task. {@link #isMeasured} and {@link #leastNanosOn} rely on
 * measurements only.
 *
 * <p>The estimate of a node that gets no more runs reverts to the mean: after eight rounds (a round
 * is as many runs as there are nodes) its deviation halves every 16 rounds. Otherwise a node whose
 * first runs were slow, because its JVM was cold, would never get another task to prove that it is
 * fast.
 *
 * <p>Tasks that mostly wait say nothing about the speed of a node, and are predicted to take the
 * same time on each.
 *
 * <p>Memory is bounded: 1,024 classes with up to 128 sizes each, and 1,024 nodes; the least
 * recently measured are removed first.
 *
 * @see <a href="https://doi.org/10.1115/1.3662552">R. E. Kalman, "A New Approach to Linear
 *     Filtering and Prediction Problems"</a>
 */
public final class CostModel {

  static final int MAX_CLASSES = 1_024;
  static final int MAX_NODES = 1_024;

  private static final double MAX_FACTOR = 16;
  private static final double MAX_LOG_FACTOR = Math.log(MAX_FACTOR);

  /**
   * Initial variance of a node's estimate. It is above 1, because run times differ more between
   * machines than between two runs on one machine. In the simulation, 4 led to faster learning than
   * 1 or 2, and to an equally good recovery from a slow first run.
   */
  private static final double INITIAL_VARIANCE = 4;

  /**
   * Number of rounds without a run after which a node's estimate starts to revert to the mean. Even
   * slow nodes normally get runs more often than that.
   */
  private static final double ROUNDS_BEFORE_DECAY = 8;

  private static final double HALF_LIFE_ROUNDS = 16;

  /** Number of runs after which a node's factor is considered known. */
  private static final int INITIAL_RUNS = 16;

  /** Fraction of the drift that each run corrects. A few hundred runs correct nearly all of it. */
  private static final double DRIFT_CORRECTION = 0.02;

  private static final LogNormalEstimate KNOWN_AVERAGE = LogNormalEstimate.first(0, 0);

  private final BoundedLruMap<String, RunTimeEstimates> classes = new BoundedLruMap<>(MAX_CLASSES);

  /** Guarded by {@code nodes}. */
  private final FirstRuns firstRuns = new FirstRuns(MAX_NODES);

  /** A node's estimate, and the total number of runs when it was made. */
  private record Speed(LogNormalEstimate estimate, long atRun) {}

  /** A node's factor, and the version of the model for which it was computed. */
  private record Factor(double value, long version) {}

  /**
   * The state of one node. The factor is cached, which saves two logarithms and an exponential per
   * placement.
   */
  private static final class NodeEstimate {
    final long incarnation;
    volatile Speed speed;
    volatile Factor factor = new Factor(1, -1);

    /** Runs on this node, counted up to {@link #INITIAL_RUNS}. Guarded by {@code nodes}. */
    int runs;

    NodeEstimate(long incarnation, Speed speed) {
      this.incarnation = incarnation;
      this.speed = speed;
    }
  }

  private final CopyOnWriteLongMap<NodeEstimate> nodes = new CopyOnWriteLongMap<>();
  private final long unknownRunNanos;
  private final boolean learnsNodes;
  private volatile double sumOfLogFactors;

  /** Total number of runs on all nodes. */
  private volatile long runs;

  /** Number of runs in a round. */
  private volatile int runsPerRound = 1;

  /** Mean logarithm of the nodes' factors, relative to which a node is average. */
  private volatile double meanLogFactor;

  /**
   * Logarithmic offset common to all factors, in addition to their mean. Guarded by {@code nodes}.
   */
  private double commonLog;

  /** Reference value for the sum of mean and common offset. Guarded by {@code nodes}. */
  private double referenceLog;

  /** {@code exp(meanLogFactor + commonLog)}. */
  private volatile double meanFactor = 1;

  /** Increases with each change that may affect a factor. */
  private volatile long version;

  private volatile long longestRunNanos;

  private CostModel(SchedulingSettings settings, boolean learnsNodes) {
    this.unknownRunNanos = Math.max(1, ClampedNanos.of(settings.unknownRun()));
    this.learnsNodes = learnsNodes;
  }

  /** Creates a model without measurements. */
  public static CostModel create(SchedulingSettings settings) {
    return new CostModel(settings, true);
  }

  /** Creates a model that treats all nodes as average, for tests that show the cost of doing so. */
  public static CostModel blindToNodes(SchedulingSettings settings) {
    return new CostModel(settings, false);
  }

  /**
   * Returns the predicted run time on an average node, in nanoseconds and at least 1.
   *
   * @param computation class name of the computation
   * @param inputBytes input size, with which the work grows
   * @param cost the declared cost
   */
  public long predictBaseNanos(String computation, long inputBytes, ComputationCost cost) {
    RunTimeEstimates bases = classes.get(computation);
    if (bases == null) {
      return (long) prior(cost);
    }
    double average = cost.blocking() ? 1 : meanFactor;
    return Math.max(1, ClampedNanos.of(predict(bases, inputBytes, cost) * average));
  }

  private double predict(RunTimeEstimates bases, long inputBytes, ComputationCost cost) {
    return bases.predict(sizeOf(inputBytes, cost));
  }

  /**
   * Returns whether runs of this class and size were measured; otherwise predictions are guesses.
   */
  public boolean isMeasured(String computation, long inputBytes, ComputationCost cost) {
    return !recent(computation, inputBytes, cost).isEmpty();
  }

  /**
   * Returns a lower bound in nanoseconds of the run time on a node, based on recent runs of the
   * same size, or 0 if there are too few of them. A node without measurements may be as fast as
   * any.
   *
   * @param input as given to {@link #observe}; runs of other inputs are ignored
   */
  public long leastNanosOn(
      long incarnation, String computation, long inputBytes, ComputationCost cost, int input) {
    boolean unknown = nodes.get(incarnation) == null;
    double factor = cost.blocking() ? 1 : unknown ? 1 / MAX_FACTOR : nodeFactor(incarnation);
    RecentRuns recent = recent(computation, inputBytes, cost);
    return ClampedNanos.of(recent.leastNanos(sizeOf(inputBytes, cost), input, factor));
  }

  /** Returns the longest measured run of any computation, which bounds {@link #leastNanosOn}. */
  public long longestRunNanos() {
    return longestRunNanos;
  }

  /** Returns whether a run of this size has ended, if only a first one, which is no measurement. */
  public boolean hasRun(String computation, long inputBytes, ComputationCost cost) {
    RunTimeEstimates bases = classes.get(computation);
    return bases != null && bases.hasRun(sizeOf(inputBytes, cost));
  }

  private RecentRuns recent(String computation, long inputBytes, ComputationCost cost) {
    RunTimeEstimates bases = classes.get(computation);
    return bases == null ? RecentRuns.NONE : bases.recent(sizeOf(inputBytes, cost));
  }

  private RunTimeEstimates.Size sizeOf(long inputBytes, ComputationCost cost) {
    return new RunTimeEstimates.Size(inputBytes, !cost.cpuTime().isZero(), prior(cost));
  }

  /** Returns the run time that is used in place of a guess when predictions are added up. */
  long unknownRunNanos() {
    return unknownRunNanos;
  }

  /**
   * Returns the ratio of run times on a node to those on an average node, 1/16 to 16; 1 if unknown.
   */
  public double nodeFactor(long incarnation) {
    NodeEstimate node = nodes.get(incarnation);
    if (node == null) {
      return 1;
    }
    long now = version;
    Factor factor = node.factor;
    if (factor.version() != now) {
      double log = currentEstimate(node.speed).log();
      double value = Math.clamp(Math.exp(log - meanLogFactor), 1 / MAX_FACTOR, MAX_FACTOR);
      factor = new Factor(value, now);
      node.factor = factor;
    }
    return factor.value();
  }

  private LogNormalEstimate currentEstimate(Speed speed) {
    double rounds = (double) (runs - speed.atRun()) / runsPerRound - ROUNDS_BEFORE_DECAY;
    if (rounds <= 0 || runsPerRound == 1) {
      return speed.estimate();
    }
    // The estimate reverts to the mean of the other nodes, because the deviation of this one should
    // no longer count.
    double meanOfOthers = (sumOfLogFactors - speed.estimate().log()) / (runsPerRound - 1);
    return speed.estimate().revertTo(meanOfOthers, Math.pow(0.5, rounds / HALF_LIFE_ROUNDS));
  }

  /**
   * Returns the predicted run time on a node of work that takes {@code baseNanos} on an average
   * node.
   */
  long runNanosOn(long incarnation, long baseNanos, ComputationCost cost) {
    return cost.blocking() ? baseNanos : ClampedNanos.of(baseNanos * nodeFactor(incarnation));
  }

  /** Learns from a completed run whose input size determines the amount of work. */
  public void observe(
      String computation, long inputBytes, ComputationCost cost, long incarnation, long runNanos) {
    observe(computation, inputBytes, cost, 0, incarnation, runNanos);
  }

  /**
   * Learns from a completed run.
   *
   * @param input distinguishes inputs of equal size that may need different amounts of work; 0 if
   *     the size determines it
   * @param runNanos run time of the body without the time in a queue; values below 1 count as 1
   */
  public void observe(
      String computation,
      long inputBytes,
      ComputationCost cost,
      int input,
      long incarnation,
      long runNanos) {
    double log = Math.log((double) Math.max(1, runNanos));
    synchronized (nodes) {
      longestRunNanos = Math.max(longestRunNanos, runNanos);
      RunTimeEstimates bases = classes.use(computation, RunTimeEstimates::new);
      boolean cold = firstRuns.note(computation, incarnation);
      double factor = cost.blocking() ? 1 : nodeFactor(incarnation);
      var size = sizeOf(inputBytes, cost);
      var run = new RunTimeEstimates.Run(size, input, log, factor, cold);
      if (cost.blocking() || !learnsNodes) {
        bases.learn(run, KNOWN_AVERAGE);
        return;
      }
      NodeEstimate node = estimateOf(incarnation);
      Speed before = node.speed;
      LogNormalEstimate after =
          bases
              .learn(run, currentEstimate(before).shift(commonLog))
              .shift(-commonLog)
              .clamp(meanLogFactor - MAX_LOG_FACTOR, meanLogFactor + MAX_LOG_FACTOR);
      runs = runs + 1;
      node.speed = new Speed(after, runs);
      double change = after.log() - before.estimate().log();
      sumOfLogFactors = sumOfLogFactors + change;
      if (node.runs < INITIAL_RUNS) {
        node.runs++;
        referenceLog += change / nodes.size();
      }
      correctDrift(bases, run);
    }
  }

  private void correctDrift(RunTimeEstimates measured, RunTimeEstimates.Run run) {
    double correction =
        DRIFT_CORRECTION * (sumOfLogFactors / nodes.size() + commonLog - referenceLog);
    commonLog -= correction;
    measured.shift(run, correction);
    setMean();
  }

  /** Forgets a node that has left the cluster for good. */
  public void forget(long incarnation) {
    synchronized (nodes) {
      nodes.remove(incarnation);
      recomputeSum();
    }
  }

  private NodeEstimate estimateOf(long incarnation) {
    NodeEstimate known = nodes.get(incarnation);
    if (known != null) {
      return known;
    }
    if (nodes.size() >= MAX_NODES) {
      nodes.values().stream()
          .min(Comparator.comparingLong(each -> each.speed.atRun()))
          .ifPresent(oldest -> nodes.remove(oldest.incarnation));
    }
    LogNormalEstimate average = LogNormalEstimate.first(meanLogFactor, INITIAL_VARIANCE);
    NodeEstimate added =
        nodes.computeIfAbsent(
            incarnation, () -> new NodeEstimate(incarnation, new Speed(average, runs)));
    recomputeSum();
    return added;
  }

  /** Recomputes the sum after nodes were added or removed; runs update it incrementally. */
  private void recomputeSum() {
    sumOfLogFactors =
        nodes.values().stream().mapToDouble(each -> each.speed.estimate().log()).sum();
    runsPerRound = Math.max(1, nodes.size());
    double before = meanLogFactor;
    setMean();
    referenceLog += meanLogFactor - before;
  }

  private void setMean() {
    synchronized (nodes) {
      meanLogFactor = sumOfLogFactors / Math.max(1, nodes.size());
      meanFactor = Math.exp(meanLogFactor + commonLog);
      version = version + 1;
    }
  }

  private double prior(ComputationCost cost) {
    return (double) (cost.cpuTime().isZero() ? unknownRunNanos : ClampedNanos.of(cost.cpuTime()));
  }
}

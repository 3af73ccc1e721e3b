package io.cusinart.benchmarks.harness;

import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.TreeMap;

/**
 * The share of all CPU time that task code gets, as a function of the task length. Not thread-safe.
 */
final class EfficiencyCurve {

  /** CPU time is read in ticks, so a measured share may reach 1, where the odds are infinite. */
  private static final double MAX_SHARE = 0.999;

  private final NavigableMap<Double, Double> shareByMicros = new TreeMap<>();

  void add(double taskMicros, double share) {
    shareByMicros.put(taskMicros, Math.min(share, MAX_SHARE));
  }

  /**
   * Returns the minimum effective task granularity, METG(50%), of Slaughter et al., "Task Bench",
   * SC20: the length from which all tasks keep half of the CPU time. The result is empty if the
   * longest task does not, and is the shortest measured length if all tasks do.
   */
  OptionalDouble minimumEffectiveMicros() {
    OptionalDouble shortest = OptionalDouble.empty();
    double longerShare = 0;
    for (Map.Entry<Double, Double> point : shareByMicros.descendingMap().entrySet()) {
      if (point.getValue() < 0.5) {
        return shortest.isEmpty()
            ? shortest
            : OptionalDouble.of(interpolate(point, shortest.getAsDouble(), longerShare));
      }
      shortest = OptionalDouble.of(point.getKey());
      longerShare = point.getValue();
    }
    return shortest;
  }

  /** With a constant overhead per task, the log-odds of the share are linear in the log-length. */
  private static double interpolate(Map.Entry<Double, Double> below, double micros, double share) {
    double fraction = logOdds(below.getValue()) / (logOdds(below.getValue()) - logOdds(share));
    return below.getKey() * Math.pow(micros / below.getKey(), fraction);
  }

  private static double logOdds(double share) {
    return Math.log(share / (1 - share));
  }
}

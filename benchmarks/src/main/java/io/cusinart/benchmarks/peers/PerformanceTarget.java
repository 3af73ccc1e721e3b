package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.Results;
import io.cusinart.benchmarks.measure.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A performance target for this project, relative to the best median of the other systems.
 * Immutable.
 *
 * @param lowerLimit true if more is better and the factor is a lower limit; false for an upper
 *     limit
 * @param factor the limit, as a multiple of the best median
 * @param strict whether a result equal to the limit misses the target
 */
record PerformanceTarget(Metric metric, boolean lowerLimit, double factor, boolean strict) {

  private static final double MAX_EXTRA_IDLE_MB = 30;
  private static final double MAX_IDLE_CPU_MILLIS = 10;
  private static final double MAX_JOB_RATIO = 1.05;
  private static final double MAX_DECLARED_JOB_RATIO = 0.95;

  private static final List<PerformanceTarget> TARGETS =
      List.of(
          atMost(Metric.ONE_P50, 0.5),
          atMost(Metric.ONE_P99, 1),
          atLeast(Metric.RATE_1024, 2),
          atLeast(Metric.BULK_RATE, 10),
          atLeast(Metric.BIG_RATE, 1),
          new PerformanceTarget(Metric.BODIES_CPU, false, 1, true),
          atMost(Metric.KILL_DONE, 0.5),
          atMost(Metric.FORMED, 1),
          atLeast(Metric.HERE_1, 2),
          atLeast(Metric.HERE_16, 2),
          atLeast(Metric.HERE_64, 2),
          atLeast(Metric.MAJORITY_1, 2),
          atLeast(Metric.MAJORITY_16, 2),
          atLeast(Metric.MAJORITY_64, 2));

  private static PerformanceTarget atMost(Metric metric, double factor) {
    return new PerformanceTarget(metric, false, factor, false);
  }

  private static PerformanceTarget atLeast(Metric metric, double factor) {
    return new PerformanceTarget(metric, true, factor, false);
  }

  /**
   * Returns a line for each target: the figure of this project, the reference, and whether the
   * target is met.
   */
  static List<String> lines(BenchmarkSuite suite, Results<Metric, BenchmarkedSystem> figures) {
    var lines = new ArrayList<String>();
    TARGETS.stream()
        .filter(target -> suite.metrics().contains(target.metric()))
        .forEach(target -> lines.add(target.line(figures)));
    if (suite == BenchmarkSuite.TASKS) {
      lines.add(idleMemory(figures));
      lines.add(idleCpu(figures));
    }
    for (Metric metric : suite.metrics()) {
      if (metric.unit().equals(Metric.RATIO)) {
        figures
            .median(metric, BenchmarkedSystem.CUSINART)
            .ifPresent(ratio -> lines.add(jobLine(metric, ratio)));
      }
    }
    return lines;
  }

  private static String jobLine(Metric metric, double ratio) {
    double limit = metric == Metric.JOB_DECLARED ? MAX_DECLARED_JOB_RATIO : MAX_JOB_RATIO;
    return String.format(
        Locale.ROOT,
        "%s: ours %.3f times the ideal queue, target at most %.2f: %s",
        name(metric),
        ratio,
        limit,
        verdict(ratio <= limit));
  }

  private record Best(BenchmarkedSystem system, double value) {}

  private String line(Results<Metric, BenchmarkedSystem> figures) {
    OptionalDouble ours = figures.median(metric, BenchmarkedSystem.CUSINART);
    Optional<Best> best = best(figures);
    String wanted =
        String.format(Locale.ROOT, "%s %.1f ×", strict ? "<" : lowerLimit ? "≥" : "≤", factor);
    if (ours.isEmpty() || best.isEmpty()) {
      return "%s: no figure of %s; target %s the best peer"
          .formatted(name(metric), ours.isEmpty() ? "ours" : "a peer", wanted);
    }
    double ratio = ours.getAsDouble() / best.get().value();
    return String.format(
        Locale.ROOT,
        "%s: ours %s, best peer %s (%s): %.2f ×, target %s: %s",
        name(metric),
        Table.number(ours.getAsDouble()),
        Table.number(best.get().value()),
        best.get().system().title(),
        ratio,
        wanted,
        verdict(isMet(ratio)));
  }

  boolean isMet(double ratio) {
    return lowerLimit ? ratio >= factor : strict ? ratio < factor : ratio <= factor;
  }

  private Optional<Best> best(Results<Metric, BenchmarkedSystem> figures) {
    Comparator<Best> byValue = Comparator.comparingDouble(Best::value);
    return Arrays.stream(BenchmarkedSystem.values())
        .filter(BenchmarkedSystem::isPeer)
        .flatMap(isPeer ->
            figures.median(metric, isPeer).stream().mapToObj(value -> new Best(isPeer, value)))
        .min(lowerLimit ? byValue.reversed() : byValue);
  }

  private static String idleMemory(Results<Metric, BenchmarkedSystem> figures) {
    OptionalDouble ours = figures.median(Metric.IDLE_MEMORY, BenchmarkedSystem.CUSINART);
    OptionalDouble pekko = figures.median(Metric.IDLE_MEMORY, BenchmarkedSystem.PEKKO);
    if (ours.isEmpty() || pekko.isEmpty()) {
      return name(Metric.IDLE_MEMORY) + ": no figure of ours or of raw Pekko";
    }
    double more = ours.getAsDouble() - pekko.getAsDouble();
    return String.format(
        Locale.ROOT,
        "%s: ours %s MB, raw Pekko %s MB: %+.0f MB, target ≤ +%.0f MB: %s",
        name(Metric.IDLE_MEMORY),
        Table.number(ours.getAsDouble()),
        Table.number(pekko.getAsDouble()),
        more,
        MAX_EXTRA_IDLE_MB,
        verdict(more <= MAX_EXTRA_IDLE_MB));
  }

  private static String idleCpu(Results<Metric, BenchmarkedSystem> figures) {
    OptionalDouble ours = figures.median(Metric.IDLE_CPU, BenchmarkedSystem.CUSINART);
    if (ours.isEmpty()) {
      return name(Metric.IDLE_CPU) + ": no figure of ours";
    }
    return String.format(
        Locale.ROOT,
        "%s: ours %s ms/s, target ≤ %.0f ms/s: %s",
        name(Metric.IDLE_CPU),
        Table.number(ours.getAsDouble()),
        MAX_IDLE_CPU_MILLIS,
        verdict(ours.getAsDouble() <= MAX_IDLE_CPU_MILLIS));
  }

  private static String name(Metric metric) {
    return metric == Metric.BODIES_CPU
        ? "bodies of 1 ms: CPU outside, each"
        : metric.title().strip();
  }

  private static String verdict(boolean met) {
    return met ? "met" : "missed";
  }
}

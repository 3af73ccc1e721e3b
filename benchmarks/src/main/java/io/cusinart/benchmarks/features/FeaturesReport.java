package io.cusinart.benchmarks.features;

import io.cusinart.benchmarks.measure.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** The table of {@code bench features}, with the highest ratio first. Immutable. */
public final class FeaturesReport {

  private static final List<String> HEADER =
      List.of("feature", "baseline", "items", "ms", "baseline, ms", "ratio", "ratio at a tenth");

  private final List<Feature> features;
  private final List<Timing> timings;
  private final List<String> failures;

  FeaturesReport(List<Feature> features, List<Timing> timings, List<String> failures) {
    this.features = List.copyOf(features);
    this.timings = List.copyOf(timings);
    this.failures = List.copyOf(failures);
  }

  /** Tests if a feature has failed. */
  public boolean failed() {
    return !failures.isEmpty();
  }

  /** Returns the table as Markdown, and a line for each failure. Failed features come first. */
  public List<String> lines() {
    var grid = new ArrayList<>(List.of(HEADER));
    features.stream()
        .sorted(Comparator.comparingDouble(this::rank).reversed())
        .forEach(feature -> grid.add(row(feature)));
    var lines = new ArrayList<>(Table.markdown(grid, 2));
    failures.forEach(failure -> lines.addAll(List.of("", failure)));
    return lines;
  }

  private double rank(Feature feature) {
    return find(feature, feature.size()).map(Timing::ratio).orElse(Double.POSITIVE_INFINITY);
  }

  private List<String> row(Feature feature) {
    Optional<Timing> large = find(feature, feature.size());
    return List.of(
        feature.name(),
        feature.baseline().name(),
        Table.number(feature.size()),
        cell(large, Timing::millis),
        cell(large, Timing::baselineMillis),
        cell(large, Timing::ratio),
        cell(find(feature, feature.sizes().getFirst()), Timing::ratio));
  }

  private static String cell(Optional<Timing> timing, ToDoubleFunction<Timing> figure) {
    return timing.map(each -> Table.number(figure.applyAsDouble(each))).orElse("–");
  }

  private Optional<Timing> find(Feature feature, int size) {
    return timings.stream()
        .filter(each -> each.feature().equals(feature.name()) && each.size() == size)
        .findAny();
  }

  /** Returns a line of progress. */
  static String describe(Timing timing) {
    return String.format(
        Locale.ROOT,
        "%s, %,d items: %,.1f ms, and %,.1f ms for the baseline",
        timing.feature(),
        timing.size(),
        timing.millis(),
        timing.baselineMillis());
  }
}

package io.cusinart.benchmarks.clients;

import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.benchmarks.measure.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** The results of {@code bench clients}. Not thread-safe. */
public final class ClientsReport {

  /** The figures of all rounds, for Cusinart and for the system that it is compared with. */
  private record Comparison(String rival, List<Double> own, List<Double> rivals) {}

  private final Consumer<String> progress;
  private final Map<String, Comparison> comparisons = new LinkedHashMap<>();
  private final List<List<String>> figures = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  /** Creates an empty report that also prints each figure. */
  public ClientsReport(Consumer<String> progress) {
    this.progress = progress;
  }

  /** Adds one round of a comparison. */
  public void compare(String row, double own, String rival, double rivals) {
    Comparison comparison =
        comparisons.computeIfAbsent(
            row, _ -> new Comparison(rival, new ArrayList<>(), new ArrayList<>()));
    comparison.own().add(own);
    comparison.rivals().add(rivals);
    progress.accept("%s: %s; %s: %s".formatted(row, format(own), rival, format(rivals)));
  }

  /** Adds a figure that is compared with nothing. */
  public void add(String row, String figure) {
    figures.add(List.of(row, figure));
    progress.accept(row + ": " + figure);
  }

  /** Records something that has failed. */
  public void fail(String line) {
    failures.add("! " + line);
  }

  /** Returns whether something has failed. */
  public boolean failed() {
    return !failures.isEmpty();
  }

  /** Returns the report as Markdown. */
  public List<String> lines() {
    var grid = new ArrayList<List<String>>();
    grid.add(List.of("measurement", "compared with", "Cusinart", "the other", "ratio"));
    comparisons.forEach((row, each) ->
        grid.add(
            List.of(
                row,
                each.rival(),
                describe(each.own()),
                describe(each.rivals()),
                String.format(Locale.ROOT, "%.2f", median(each.own()) / median(each.rivals())))));
    var lines = new ArrayList<>(Table.markdown(grid, 2));
    var others = new ArrayList<>(figures);
    others.addFirst(List.of("many clients", "result"));
    lines.add("");
    lines.addAll(Table.markdown(others, 1));
    if (failed()) {
      lines.add("");
      lines.addAll(failures);
    }
    return lines;
  }

  private static double median(List<Double> values) {
    return Medians.of(values).orElseThrow();
  }

  private static String describe(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return "%s (%s to %s)"
        .formatted(format(median(values)), format(sorted.getFirst()), format(sorted.getLast()));
  }

  /** Formats a figure, with two decimals if it is small. */
  public static String format(double value) {
    return String.format(Locale.ROOT, value < 100 ? "%.2f" : "%,.0f", value);
  }
}

package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.Cell;
import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.benchmarks.measure.Results;
import io.cusinart.benchmarks.measure.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats the figures as a table. A cell shows the median of the rounds, followed by the minimum
 * and the maximum if there are several. If there is a control or another build, a second table has
 * the ratios. Not thread-safe.
 */
final class PeersTable {

  private final Results<Metric, BenchmarkedSystem> figures;
  private final List<BenchmarkedSystem> systems;
  private final Map<String, Integer> footnotes = new LinkedHashMap<>();
  private final List<List<String>> grid = new ArrayList<>();
  private final List<List<String>> ratios = new ArrayList<>();

  PeersTable(Results<Metric, BenchmarkedSystem> figures, PeersPlan plan) {
    this.figures = figures;
    this.systems = plan.systems();
    var head = new ArrayList<>(List.of("", "unit"));
    systems.forEach(system -> head.add(system.title()));
    grid.add(head);
    for (Metric metric : plan.metrics()) {
      var row = new ArrayList<>(List.of(metric.title(), metric.unit()));
      systems.forEach(system -> row.add(cell(metric, system)));
      grid.add(row);
    }
    if (systems.contains(BenchmarkedSystem.CONTROL)
        || systems.contains(BenchmarkedSystem.OTHER_BUILD)) {
      ratios.add(ratioRow("Cusinart divided by", BenchmarkedSystem::title));
      plan.metrics()
          .forEach(metric -> ratios.add(ratioRow(metric.title(), system -> ratio(metric, system))));
    }
  }

  private List<String> ratioRow(String title, Function<BenchmarkedSystem, String> cell) {
    Stream<String> cells =
        systems.stream().filter(system -> system != BenchmarkedSystem.CUSINART).map(cell);
    return Stream.concat(Stream.of(title), cells).toList();
  }

  private String ratio(Metric metric, BenchmarkedSystem system) {
    List<Double> rounds = figures.ratios(metric, BenchmarkedSystem.CUSINART, system);
    return rounds.isEmpty()
        ? "-"
        : summarize(rounds, value -> String.format(Locale.ROOT, "%.2f", value));
  }

  private static String summarize(List<Double> rounds, DoubleFunction<String> number) {
    String median = Medians.of(rounds).stream().mapToObj(number).collect(Collectors.joining());
    return rounds.size() < 2
        ? median
        : "%s (%s–%s)"
            .formatted(
                median,
                number.apply(Collections.min(rounds)),
                number.apply(Collections.max(rounds)));
  }

  private String cell(Metric metric, BenchmarkedSystem system) {
    String text = summarize(figures.figures(metric, system), value -> number(metric, value));
    String note = figures.missing(metric, system).map(this::footnote).orElse("");
    String cell = (text + " " + note).strip();
    return cell.isEmpty() ? "-" : cell;
  }

  private static String number(Metric metric, double value) {
    return metric.unit().equals(Metric.RATIO) || metric.unit().equals(Metric.FACTOR)
        ? String.format(Locale.ROOT, "%.2f", value)
        : Table.number(value);
  }

  private String footnote(Cell.Missing missing) {
    String reason = missing.kind() + ": " + missing.reason();
    int number = footnotes.computeIfAbsent(reason, _ -> footnotes.size() + 1);
    return String.format(Locale.ROOT, "%s [%d]", missing.kind(), number);
  }

  /** Returns the reasons for missing figures, as footnotes. */
  List<String> notes() {
    return footnotes.entrySet().stream()
        .map(each -> String.format(Locale.ROOT, "[%d] %s", each.getValue(), each.getKey()))
        .toList();
  }

  /** Formats the table for a terminal. */
  List<String> lines() {
    return ratios.isEmpty()
        ? Table.aligned(grid)
        : join(Table.aligned(grid), Table.aligned(ratios));
  }

  /** Formats the table as Markdown. */
  List<String> markdown() {
    List<String> table = Table.markdown(grid, 2);
    return ratios.isEmpty() ? table : join(table, Table.markdown(ratios, 1));
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.of(first, List.of(""), second).flatMap(List::stream).toList();
  }
}

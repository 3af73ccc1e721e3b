package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.Cell;
import io.cusinart.benchmarks.measure.Results;
import io.cusinart.benchmarks.measure.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Formats the figures as a table. A cell shows the median of the rounds, followed by the minimum
 * and the maximum if there are several. Not thread-safe.
 */
final class PeersTable {

  private final Results<Metric, BenchmarkedSystem> figures;
  private final List<BenchmarkedSystem> systems;
  private final Map<String, Integer> footnotes = new LinkedHashMap<>();
  private final List<List<String>> grid = new ArrayList<>();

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
  }

  private String cell(Metric metric, BenchmarkedSystem system) {
    List<Double> rounds = figures.figures(metric, system);
    String text =
        figures.median(metric, system).stream()
            .mapToObj(value -> number(metric, value))
            .collect(Collectors.joining());
    if (rounds.size() > 1) {
      text +=
          " (%s–%s)"
              .formatted(
                  number(metric, Collections.min(rounds)), number(metric, Collections.max(rounds)));
    }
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
    return Table.aligned(grid);
  }

  /** Formats the table as Markdown. */
  List<String> markdown() {
    return Table.markdown(grid, 2);
  }
}

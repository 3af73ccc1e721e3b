package io.cusinart.benchmarks.kvs;

import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.benchmarks.measure.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** The figures of {@code bench kvs}, as medians. Thread-safe. */
public final class KvsReport {
  private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();
  private final Set<String> systems = new LinkedHashSet<>();

  private final Consumer<String> progress;

  /** Creates a report that passes on a line for each measurement. */
  public KvsReport(Consumer<String> progress) {
    this.progress = progress;
  }

  synchronized void add(String system, String row, double figure) {
    progress.accept(system + ": " + row + ": " + Math.round(figure));
    systems.add(system);
    rows.computeIfAbsent(row, _ -> new HashMap<>())
        .computeIfAbsent(system, _ -> new ArrayList<>())
        .add(figure);
  }

  /** Returns a table in Markdown, with the ratios to the systems that promise the same. */
  public synchronized List<String> lines() {
    var head = new ArrayList<>(List.of(""));
    head.addAll(systems);
    head.addAll(List.of("durable : etcd", "memory : hazelcast"));
    var grid = new ArrayList<List<String>>(List.of(head));
    rows.forEach((row, figures) -> grid.add(cells(row, figures)));
    return Table.markdown(grid, 1);
  }

  private List<String> cells(String row, Map<String, List<Double>> figures) {
    ToDoubleFunction<String> median =
        system -> Medians.of(figures.getOrDefault(system, List.of())).orElse(Double.NaN);
    var cells = new ArrayList<>(List.of(row));
    systems.forEach(
        each -> cells.add(String.format(Locale.ROOT, "%,.0f", median.applyAsDouble(each))));
    cells.add(
        String.format(
            Locale.ROOT, "%.2f", median.applyAsDouble("durable") / median.applyAsDouble("etcd")));
    cells.add(
        String.format(
            Locale.ROOT,
            "%.2f",
            median.applyAsDouble("memory") / median.applyAsDouble("hazelcast")));
    return cells.stream().map(cell -> cell.replace("NaN", "–")).toList();
  }
}

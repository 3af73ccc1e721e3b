package io.cusinart.benchmarks.counts;

import io.cusinart.benchmarks.harness.OperationCost;
import io.cusinart.benchmarks.measure.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Formats the results of {@code bench counts}. Stateless. */
public final class CountsReport {

  private CountsReport() {}

  /** Returns a table of the counts, with their ratios to those of each titled column. */
  public static List<String> table(List<OperationCost> costs, Map<String, CostBudget> columns) {
    var head = new ArrayList<>(List.of("for one operation", "Cusinart"));
    columns.keySet().forEach(title -> head.addAll(List.of(title, "ratio")));
    var grid = new ArrayList<List<String>>(List.of(head));
    CostBudget.of(costs)
        .counts()
        .forEach((name, count) -> {
          var row = new ArrayList<>(List.of(name, Table.number(count.doubleValue())));
          for (CostBudget column : columns.values()) {
            Long other = column.counts().get(name);
            row.add(other == null ? "–" : Table.number(other.doubleValue()));
            row.add(
                other == null
                    ? "–"
                    : String.format(Locale.ROOT, "%.3f", count.doubleValue() / other));
          }
          grid.add(row);
        });
    return Table.markdown(grid, 1);
  }

  /**
   * Lists the methods whose bytecodes differ most from those of another build.
   *
   * @param others the costs of that build; without any, the most expensive methods are listed
   */
  public static List<String> methods(OperationCost cost, List<OperationCost> others, int limit) {
    var differences = new TreeMap<>(cost.byMethod());
    others.stream()
        .filter(other -> other.operation().equals(cost.operation()))
        .flatMap(other -> other.byMethod().entrySet().stream())
        .forEach(each -> differences.merge(each.getKey(), -each.getValue(), Double::sum));
    String title =
        cost.operation()
            + ": bytecodes by method"
            + (others.isEmpty() ? "" : ", less those of the other build");
    Stream<String> rows =
        differences.entrySet().stream()
            .sorted(Comparator.comparingDouble(each -> -Math.abs(each.getValue())))
            .limit(limit)
            .map(each -> String.format(Locale.ROOT, "%,9.0f  %s", each.getValue(), each.getKey()));
    return Stream.concat(Stream.of("", title), rows).toList();
  }
}

package io.cusinart.benchmarks.dataflow;

import static io.cusinart.benchmarks.dataflow.DataflowReport.format;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.CUSINART;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.DUCKDB;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.SPARK_DATAFRAME;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.SPARK_RDD;

import io.cusinart.benchmarks.harness.DataflowData.Digest;
import io.cusinart.benchmarks.harness.TpchFigures;
import io.cusinart.benchmarks.harness.TpchQuery;
import io.cusinart.benchmarks.measure.Medians;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of TPC-H at one scale. Immutable.
 *
 * @param bytes the size of the CSV files
 * @param answers runs of DuckDB, which have the expected answers
 * @param runs of Cusinart and of the systems that were timed beside it
 */
public record TpchReport(
    BigDecimal scale,
    long bytes,
    List<TpchFigures> answers,
    Map<DataflowSystem, List<TpchFigures>> runs) {

  static String describe(DataflowSystem system, TpchFigures run) {
    return format(
        "%s, %s: %.1f s, %.1f s of CPU time",
        system.title(), run.query(), run.seconds(), run.cpuSeconds());
  }

  /** Returns a line for each run whose answer is not that of DuckDB. */
  public List<String> wrongAnswers() {
    var lines = new ArrayList<String>();
    runs.forEach((system, all) -> {
      for (TpchFigures run : all) {
        Digest expected = runsOf(answers, run.query()).getFirst().answer();
        if (!run.answer().equals(expected)) {
          lines.add(
              format(
                  "! %s, %s: the answer is %s instead of %s",
                  system.title(), run.query(), run.answer(), expected));
        }
      }
    });
    return lines;
  }

  /** Returns the table in Markdown. */
  public List<String> lines() {
    var lines = new ArrayList<String>();
    lines.add(
        format(
                "| TPC-H at scale %s, %,.0f MB, median of %d | Cusinart | DuckDB | ratio | Spark RDD | Spark DataFrame | ratio to the faster |",
                scale.toPlainString(), bytes / 1e6, runsOf(ours(), TpchQuery.Q1).size())
            + cellsOfCopies(copy -> " " + copy.title() + " | ratio |"));
    lines.add("|---|---:|---:|---:|---:|---:|---:|" + cellsOfCopies(_ -> "---:|---:|"));
    for (TpchQuery query : TpchQuery.values()) {
      lines.add(compare(query.name(), all -> median(all, query, TpchFigures::seconds)));
    }
    lines.add(compare("all five", all -> total(all, TpchFigures::seconds)));
    lines.add(compare("all five, CPU time", all -> total(all, TpchFigures::cpuSeconds)));
    lines.add(
        compare(
            "all five, first pass",
            all -> total(all.subList(0, TpchQuery.values().length), TpchFigures::seconds)));
    lines.add("");
    List<String> wrong = wrongAnswers();
    lines.addAll(wrong.isEmpty() ? List.of("All answers agree with those of DuckDB.") : wrong);
    return lines;
  }

  /** Returns a sentence that compares Cusinart's time with its time at another scale. */
  public String growthSince(TpchReport other) {
    return format(
        "Cusinart takes %.1f times as long at scale %s as at scale %s.",
        total(ours(), TpchFigures::seconds) / total(other.ours(), TpchFigures::seconds),
        scale.toPlainString(),
        other.scale.toPlainString());
  }

  private List<TpchFigures> ours() {
    return runs.getOrDefault(CUSINART, List.of());
  }

  private String compare(String title, ToDoubleFunction<List<TpchFigures>> figure) {
    double ours = figure.applyAsDouble(ours());
    OptionalDouble duckDb = best(figure, DUCKDB);
    return String.join(
            " | ",
            "| " + title,
            seconds(OptionalDouble.of(ours)),
            seconds(duckDb),
            ratio(ours, duckDb),
            seconds(best(figure, SPARK_RDD)),
            seconds(best(figure, SPARK_DATAFRAME)),
            ratio(ours, best(figure, SPARK_RDD, SPARK_DATAFRAME)) + " |")
        + cellsOfCopies(copy ->
            format(" %s | %s |", seconds(best(figure, copy)), ratio(ours, best(figure, copy))));
  }

  /**
   * Returns the last cells of a row: those of the other build and the control, if they have run.
   */
  private String cellsOfCopies(Function<DataflowSystem, String> cells) {
    return Stream.of(DataflowSystem.OTHER_BUILD, DataflowSystem.CONTROL)
        .filter(runs::containsKey)
        .map(cells)
        .collect(Collectors.joining());
  }

  /** Returns the lowest figure among those of these systems that have run. */
  private OptionalDouble best(
      ToDoubleFunction<List<TpchFigures>> figure, DataflowSystem... systems) {
    return Stream.of(systems).filter(runs::containsKey).map(runs::get).mapToDouble(figure).min();
  }

  private static String seconds(OptionalDouble value) {
    return value.isEmpty() ? "–" : format("%.1f s", value.getAsDouble());
  }

  private static String ratio(double ours, OptionalDouble theirs) {
    return theirs.isEmpty() ? "–" : format("%.2f", ours / theirs.getAsDouble());
  }

  /** Returns the sum of the queries' medians. */
  private static double total(List<TpchFigures> all, ToDoubleFunction<TpchFigures> figure) {
    return Stream.of(TpchQuery.values()).mapToDouble(query -> median(all, query, figure)).sum();
  }

  private static double median(
      List<TpchFigures> all, TpchQuery query, ToDoubleFunction<TpchFigures> figure) {
    return Medians.of(runsOf(all, query).stream().map(figure::applyAsDouble).toList())
        .orElseThrow();
  }

  private static List<TpchFigures> runsOf(List<TpchFigures> all, TpchQuery query) {
    return all.stream().filter(each -> each.query() == query).toList();
  }
}

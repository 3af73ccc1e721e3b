package io.cusinart.benchmarks;

import static io.cusinart.benchmarks.dataflow.DataflowSystem.CUSINART;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.DUCKDB;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.SPARK_DATAFRAME;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.SPARK_RDD;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.benchmarks.dataflow.DataflowSystem;
import io.cusinart.benchmarks.dataflow.TpchReport;
import io.cusinart.benchmarks.harness.DataflowData.Digest;
import io.cusinart.benchmarks.harness.TpchFigures;
import io.cusinart.benchmarks.harness.TpchQuery;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TpchReportTest {

  private static List<TpchFigures> passes(long checksum, double... seconds) {
    return DoubleStream.of(seconds)
        .boxed()
        .flatMap(each ->
            Stream.of(TpchQuery.values())
                .map(query -> new TpchFigures(query, each, 2 * each, new Digest(1, checksum))))
        .toList();
  }

  private static TpchReport report(String scale, Map<DataflowSystem, List<TpchFigures>> runs) {
    return new TpchReport(new BigDecimal(scale), 470_000_000, passes(7, 1), runs);
  }

  @Test
  void mediansAreComparedWithDuckDbAndWithTheFasterApiOfSpark() {
    TpchReport report =
        report(
            "0.5",
            Map.of(
                CUSINART,
                passes(7, 9, 2, 3),
                DUCKDB,
                passes(7, 2, 2, 2),
                SPARK_RDD,
                passes(7, 10, 6, 6),
                SPARK_DATAFRAME,
                passes(7, 20, 5, 5)));

    assertThat(report.lines())
        .contains(
            "| TPC-H at scale 0.5, 470 MB, median of 3 | Cusinart | DuckDB | ratio | Spark RDD | Spark DataFrame | ratio to the faster |",
            "| Q21 | 3.0 s | 2.0 s | 1.50 | 6.0 s | 5.0 s | 0.60 |",
            "| all five | 15.0 s | 10.0 s | 1.50 | 30.0 s | 25.0 s | 0.60 |",
            "| all five, CPU time | 30.0 s | 20.0 s | 1.50 | 60.0 s | 50.0 s | 0.60 |",
            "| all five, first pass | 45.0 s | 10.0 s | 4.50 | 50.0 s | 100.0 s | 0.90 |",
            "All answers agree with those of DuckDB.");
  }

  @Test
  void anAnswerThatDiffersFromDuckDbIsReportedWithoutTimedPeers() {
    TpchReport report = report("0.5", Map.of(CUSINART, passes(8, 1)));

    assertThat(report.wrongAnswers()).hasSize(5).allMatch(line -> line.startsWith("! Cusinart, Q"));
    assertThat(report.lines())
        .containsAll(report.wrongAnswers())
        .contains("| Q1 | 1.0 s | – | – | – | – | – |");
  }

  @Test
  void scalesAreComparedByTheirTotals() {
    TpchReport small = report("0.2", Map.of(CUSINART, passes(7, 5, 2, 2)));

    assertThat(report("2", Map.of(CUSINART, passes(7, 19))).growthSince(small))
        .isEqualTo("Cusinart takes 9.5 times as long at scale 2 as at scale 0.2.");
  }

  @Test
  void theOtherBuildAndTheControlAreTheLastColumns() {
    TpchReport report =
        report(
            "0.5",
            Map.of(
                CUSINART,
                passes(7, 4),
                DataflowSystem.CONTROL,
                passes(7, 5),
                DataflowSystem.OTHER_BUILD,
                passes(7, 2)));

    assertThat(report.lines().getFirst()).endsWith("| other build | ratio | control | ratio |");
    assertThat(report.lines())
        .contains("| Q1 | 4.0 s | – | – | – | – | – | 2.0 s | 2.00 | 5.0 s | 0.80 |");
  }
}

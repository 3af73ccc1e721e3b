package io.cusinart.benchmarks;

import static io.cusinart.benchmarks.dataflow.DataflowSystem.CONTROL;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.CUSINART;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.PLAIN;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.SPARK_RDD;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.benchmarks.dataflow.DataflowReport;
import io.cusinart.benchmarks.harness.DataflowData.Digest;
import io.cusinart.benchmarks.harness.DataflowFigures;
import io.cusinart.benchmarks.harness.DataflowWorkload;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DataflowReportTest {

  private static List<DataflowFigures> runs(long checksum, double... seconds) {
    return Stream.of(DataflowWorkload.values())
        .flatMap(workload ->
            DoubleStream.of(seconds)
                .mapToObj(each ->
                    new DataflowFigures(workload, each, each, 960_000, 0, new Digest(1, checksum))))
        .toList();
  }

  private static DataflowReport report(
      List<DataflowFigures> plain, List<DataflowFigures> cusinart, List<DataflowFigures> spark) {
    return new DataflowReport(100, Map.of(PLAIN, plain, CUSINART, cusinart, SPARK_RDD, spark));
  }

  @Test
  void firstAndLaterRunsAreComparedSeparately() {
    var report = report(runs(7, 2, 2), runs(7, 9, 3, 5), runs(7, 10, 10, 10));

    assertThat(report.lines())
        .contains(
            "| elapsed time | Cusinart | Spark RDD | ratio |",
            "| k-means, 192 MB, first run | 9.0 s | 10.0 s | 0.90 |",
            "| k-means, 192 MB, later runs | 4.0 s | 10.0 s | 0.40 |",
            "| the client's traffic in % of the input, k-means of 192 MB, worst run | 0.50 |",
            "All answers agree with those of the plain loops.");
  }

  @Test
  void workloadsThatHaveNotRunHaveNoRows() {
    List<DataflowFigures> joins =
        runs(7, 2, 2).stream().filter(run -> run.workload() == DataflowWorkload.JOIN).toList();

    assertThat(report(joins, joins, List.of()).lines())
        .contains("| join, 101 MB, later runs | 2.0 s | – | – |")
        .noneMatch(line -> line.contains("k-means") || line.contains("small heaps"));
  }

  @Test
  void anAnswerThatDiffersFromThePlainLoopIsReported() {
    var report = report(runs(7, 1, 1), runs(8, 1, 1), List.of());

    assertThat(report.lines()).containsAll(report.wrongAnswers());
    assertThat(report.wrongAnswers()).hasSize(10).allMatch(line -> line.startsWith("! Cusinart"));
  }

  @Test
  void theControlHasItsOwnTableAndItsAnswersAreChecked() {
    var report =
        new DataflowReport(
            100, Map.of(PLAIN, runs(7, 1, 1), CUSINART, runs(7, 9, 4), CONTROL, runs(8, 9, 5)));

    assertThat(report.lines())
        .containsSubsequence(
            "| elapsed time | Cusinart | control | ratio |",
            "| k-means, 192 MB, later runs | 4.0 s | 5.0 s | 0.80 |");
    assertThat(report.wrongAnswers()).hasSize(10).allMatch(line -> line.startsWith("! control"));
  }
}

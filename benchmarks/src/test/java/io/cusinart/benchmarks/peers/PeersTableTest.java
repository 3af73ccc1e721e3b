package io.cusinart.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.Cell;
import io.cusinart.benchmarks.measure.Results;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeersTableTest {

  private final Results<Metric, BenchmarkedSystem> figures = new Results<>();

  private PeersTable table(BenchmarkedSystem... systems) {
    var length = Duration.ofSeconds(1);
    return new PeersTable(
        figures,
        new PeersPlan(BenchmarkSuite.TASKS, Path.of(""), List.of(systems), 1, length, List.of()));
  }

  private List<String> lines() {
    return table(BenchmarkedSystem.CUSINART, BenchmarkedSystem.PEKKO).lines();
  }

  @Test
  void aCellShowsMedianMinimumAndMaximum() {
    figures.put(Metric.FORMED, BenchmarkedSystem.CUSINART, 5_000);
    figures.put(Metric.FORMED, BenchmarkedSystem.CUSINART, 3_000);
    figures.put(Metric.FORMED, BenchmarkedSystem.CUSINART, 4_000);

    assertThat(lines().get(1)).contains("members formed", "4,000 (3,000–5,000)").endsWith("-");
  }

  @Test
  void aRoundWithoutAFigureHasAFootnote() {
    figures.put(Metric.FORMED, BenchmarkedSystem.PEKKO, 4_000);
    figures.put(Metric.FORMED, BenchmarkedSystem.PEKKO, new Cell.Missing("failed", "it broke"));
    PeersTable table = table(BenchmarkedSystem.PEKKO);

    assertThat(table.lines().get(1)).contains("4,000 failed [1]");
    assertThat(table.notes()).containsExactly("[1] failed: it broke");
    assertThat(table.markdown().get(1)).isEqualTo("|---|---|---:|");
    assertThat(table.markdown()).hasSize(2 + BenchmarkSuite.TASKS.metrics().size());
  }

  @Test
  void ratiosCompareFiguresOfTheSameRound() {
    List.of(10.0, 20.0, 60.0)
        .forEach(each -> figures.put(Metric.FORMED, BenchmarkedSystem.CUSINART, each));
    figures.put(Metric.FORMED, BenchmarkedSystem.CONTROL, new Cell.Missing("failed", "it broke"));
    figures.put(Metric.FORMED, BenchmarkedSystem.CONTROL, 20);
    figures.put(Metric.FORMED, BenchmarkedSystem.CONTROL, 50);

    assertThat(table(BenchmarkedSystem.CUSINART, BenchmarkedSystem.CONTROL).markdown())
        .contains("| Cusinart divided by | control |", "| members formed | 1.10 (1.00–1.20) |");
  }
}

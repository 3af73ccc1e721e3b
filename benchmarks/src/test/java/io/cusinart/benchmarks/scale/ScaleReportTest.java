package io.cusinart.benchmarks.scale;

import static io.cusinart.benchmarks.peers.BenchmarkedSystem.CUSINART;
import static io.cusinart.benchmarks.peers.BenchmarkedSystem.HAZELCAST;
import static io.cusinart.benchmarks.peers.BenchmarkedSystem.PEKKO;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The figures and tables of {@code bench scale}. */
final class ScaleReportTest {

  private final ScaleReport report =
      new ScaleReport(
          new ScalePlan(
              Path.of(""),
              ScalePlan.SYSTEMS,
              List.of(3, 12),
              Duration.ofSeconds(8),
              Duration.ofSeconds(60)),
          _ -> {});

  @Test
  void theCostOfAJoinExcludesTheIdleRate() {
    var idle = new Usage(8, 400, 80, 0);

    assertThat(new Usage(12, 1000, 150, 6).minusIdle(idle)).isEqualTo(new Usage(12, 400, 30, 6));
  }

  @Test
  void aBurstOfMessagesIsBusyButAnUnevenHeartbeatIsNot() {
    assertThat(new Usage(4, 0, 1000, 0).busierThan(new Usage(8, 0, 480, 0), 3)).isTrue();
    assertThat(new Usage(4, 0, 300, 0).busierThan(new Usage(8, 0, 480, 0), 3)).isFalse();
    assertThat(new Usage(4, 0, 6, 0).busierThan(new Usage(4, 0, 0, 0), 3)).isFalse();
  }

  @Test
  void figuresAreComparedWithPlainPekko() {
    report.put(3, ScaleRow.FORMED, CUSINART, 15);
    report.put(3, ScaleRow.FORMED, HAZELCAST, 5);
    report.put(3, ScaleRow.FORMED, PEKKO, 10);
    report.put(3, ScaleRow.JOIN_CPU, CUSINART, -0.0);
    report.put(3, ScaleRow.JOIN_CPU, PEKKO, -4);

    assertThat(report.markdown())
        .contains(
            "| time to form | s | 15 | 5 | 10 | 1.50 | 0.50 |",
            "| one join: CPU time of each member | ms | 0 | - | -4 | - | - |");
    assertThat(report.failed()).isFalse();
  }

  @Test
  void aClusterThatDoesNotFormIsReportedWithTheReason() {
    report.fail(12, CUSINART, "node 7 exited");
    report.put(12, ScaleRow.FORMED, PEKKO, 30);

    assertThat(report.markdown())
        .contains(
            "| time to form | s | not formed | - | 30 | - | - |",
            "! Cusinart, 12 nodes: node 7 exited");
    assertThat(report.failed()).isTrue();
  }

  @Test
  void aRemovedNodeFailsTheRun() {
    report.put(3, ScaleRow.REMOVED, CUSINART, 0);
    assertThat(report.failed()).isFalse();

    report.put(12, ScaleRow.REMOVED, CUSINART, 1);
    assertThat(report.failed()).isTrue();
  }
}

package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.Metric;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A very short comparison with raw Pekko, which is built for it. Its figures mean nothing. */
@Tag("long")
@Timeout(600)
@ExtendWith(MavenBuildLauncher.class)
final class PeersIT {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir Path directory;

  @Test
  void peersBenchmarkMeasuresEveryMetricAndSavesTheResults() throws IOException {
    List<String> args =
        List.of(
            "peers",
            "--seconds",
            "1",
            "--rounds",
            "1",
            "--only",
            "cusinart,pekko",
            "--json",
            "--results",
            directory.toString());
    int status =
        Main.run(
            args.toArray(String[]::new), new PrintWriter(out, true), new PrintWriter(err, true));

    assertThat(status).as("status; %s%n%s", err, out).isZero();
    JsonNode rows = JsonMapper.builder().build().readTree(out.toString()).get("rows");
    for (Metric metric : BenchmarkSuite.TASKS.metrics()) {
      assertThat(rows.at("/%s/CUSINART/median".formatted(metric)).isNumber())
          .as("%s of ours", metric)
          .isTrue();
    }
    assertThat(rows.at("/BULK_RATE/PEKKO").has("none")).isTrue();
    assertThat(rows.at("/ONE_P50/PEKKO/median").asDouble()).isPositive();
    assertThat(rows.at("/ONE_P50/CONTROL/ratio").asDouble()).isPositive();
    try (Stream<Path> written = Files.list(directory)) {
      assertThat(written)
          .singleElement()
          .satisfies(file ->
              assertThat(Files.readString(file))
                  .contains("commit:", "raw Pekko", "What the rows mean", "AskPattern"));
    }
    assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive)).isEmpty();
  }

  @Test
  void granularityBenchmarkMeasuresTheShareOfTaskCode() throws IOException {
    String[] args =
        "granularity --seconds 1 --rounds 1 --only cusinart --json --results none".split(" ", -1);
    int status = Main.run(args, new PrintWriter(out, true), new PrintWriter(err, true));

    assertThat(status).as("status; %s%n%s", err, out).isZero();
    JsonNode rows = JsonMapper.builder().build().readTree(out.toString()).get("rows");
    assertThat(BenchmarkSuite.GRANULARITY.metrics())
        .allSatisfy(metric ->
            assertThat(rows.at("/%s/CUSINART".formatted(metric)).isMissingNode()).isFalse());
    assertThat(rows.at("/SINGLE_10US/CUSINART/median").asDouble()).isPositive().isLessThan(100);
    assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive)).isEmpty();
  }

  @Test
  void tasksBenchmarkMeasuresEachRowInEachRound() throws IOException {
    String[] args =
        "tasks --seconds 0.1 --rounds 2 --only cusinart --json --results none".split(" ", -1);
    int status = Main.run(args, new PrintWriter(out, true), new PrintWriter(err, true));

    assertThat(status).as("status; %s%n%s", err, out).isZero();
    JsonNode rows = JsonMapper.builder().build().readTree(out.toString()).get("rows");
    assertThat(BenchmarkSuite.TASK_COST.metrics())
        .allSatisfy(
            metric -> assertThat(rows.at("/%s/CUSINART/rounds".formatted(metric))).hasSize(2));
    assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive)).isEmpty();
  }
}

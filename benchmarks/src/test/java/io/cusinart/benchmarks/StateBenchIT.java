package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.Metric;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A very short run with this project alone, because the other systems need a build of their own.
 */
@Tag("long")
@Timeout(600)
final class StateBenchIT {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @CsvSource({"members, STATE", "clients, STATE_CLIENTS", "growth, STATE_GROWTH"})
  void stateBenchmarkHasAFigureForEveryMetric(String part, BenchmarkSuite suite)
      throws IOException {
    String[] args = {
      "state",
      "--part",
      part,
      "--only",
      "cusinart",
      "--seconds",
      "0.1",
      "--rounds",
      "1",
      "--results",
      "none",
      "--json"
    };
    int status = Main.run(args, new PrintWriter(out, true), new PrintWriter(err, true));

    assertThat(status).as("status; %s%n%s", err, out).isZero();
    JsonNode rows = JsonMapper.builder().build().readTree(out.toString()).get("rows");
    for (Metric metric : suite.metrics()) {
      assertThat(rows.at("/%s/CUSINART/median".formatted(metric)).asDouble(-1))
          .as("%s in%n%s", metric, out)
          .isNotNegative();
    }
    assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive)).isEmpty();
  }
}

package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Wrong command lines: one line on stderr, and exit status 2. */
final class BenchCommandLineTest {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... args) {
    return Main.run(args, new PrintWriter(out, true), new PrintWriter(err, true));
  }

  @Test
  void benchHelpListsTheBenchmarks() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString()).contains("cusinart bench", "counts", "jobs", "overload");
  }

  @Test
  void benchWithoutACommandIsRefused() {
    assertThat(run()).isEqualTo(2);
    assertThat(err)
        .hasToString("cusinart bench: a command is missing; see `cusinart bench --help`\n");
  }

  @Test
  void anOverloadFactorOutOfRangeIsRefused() {
    assertThat(run("overload", "--factor", "0")).isEqualTo(2);
    assertThat(err).hasToString("cusinart bench overload: --factor must be 1 to 100 but is 0\n");
  }

  @Test
  void stateBenchmarkRefusesSystemsWithoutCountersAndZeroSeconds() {
    assertThat(run("state", "--only", "cusinart,coherence")).isEqualTo(2);
    assertThat(run("state", "--seconds", "0")).isEqualTo(2);
    assertThat(err)
        .hasToString(
            """
            cusinart bench state: --only must be of cusinart, hazelcast, infinispan, ignite, pekko, with commas between, but has [coherence]
            cusinart bench state: --seconds must be 0.1 to 60 but is 0.0
            """);
  }

  @Test
  void jobsBenchmarkRefusesUnknownScenariosAndSystems() {
    assertThat(run("jobs", "--scenarios", "equal,fast")).isEqualTo(2);
    assertThat(run("jobs", "--only", "pekko")).isEqualTo(2);
    assertThat(err.toString())
        .hasLineCount(2)
        .contains("list of equal, slow,", "[fast]", "cusinart, hazelcast, ignite", "[pekko]");
  }

  @Test
  void selectionOfFeaturesThatIsEmptyOrMalformedIsRefused() {
    assertThat(run("features", "--only", "kvz")).isEqualTo(2);
    assertThat(run("features", "--only", "job (")).isEqualTo(2);
    assertThat(err.toString())
        .hasLineCount(2)
        .contains("matches no feature: [kvz]; their names begin with value, job, actor,")
        .contains("--only must be a regular expression but is [job (]: Unclosed group");
  }

  @Test
  void scaleOptionsOutOfRangeAreRefused() {
    assertThat(run("scale", "--sizes", "12,3")).isEqualTo(2);
    assertThat(run("scale", "--only", "ignite")).isEqualTo(2);
    assertThat(run("scale", "--deadline", "0")).isEqualTo(2);
    assertThat(err)
        .hasToString(
            """
            cusinart bench scale: --sizes must be ascending numbers from 2 to 200 but is [12, 3]
            cusinart bench scale: --only must be of cusinart, hazelcast, pekko, with commas between, but has [ignite]
            cusinart bench scale: --deadline must be 1 to 3600 but is 0
            """);
  }

  @Test
  void dataflowOptionsOutOfRangeAreRefused() {
    assertThat(run("dataflow", "--peers", "spark")).isEqualTo(2);
    assertThat(run("dataflow", "--heap", "256")).isEqualTo(2);
    assertThat(run("dataflow", "--scale", "0")).isEqualTo(2);
    assertThat(run("dataflow", "--passes", "3,1")).isEqualTo(2);
    assertThat(err)
        .hasToString(
            """
            cusinart bench dataflow: --peers must be of duckdb, spark-rdd, spark-dataframe but is [spark]
            cusinart bench dataflow: --heap must be 512 or more for Spark but is 256; give --alone or --peers duckdb
            cusinart bench dataflow: --scale must be 0.005 to 100 but is 0
            cusinart bench dataflow: --passes must be one number, or one for each scale, but is [3, 1]
            """);
  }

  @Test
  void anotherBuildThatIsNotAnArchiveIsRefused() {
    for (String command : List.of("counts", "tasks", "peers", "dataflow")) {
      assertThat(run(command, "--against", "src")).isEqualTo(2);
    }
    assertThat(err.toString().lines())
        .hasSize(4)
        .allMatch(line -> line.endsWith("src has no bin/cusinart"));
  }

  @Test
  void workersAndIdleWaitOutOfRangeAreRefused() {
    assertThat(run("tasks", "--workers", "0")).isEqualTo(2);
    assertThat(run("tasks", "--idle-wait", "-1")).isEqualTo(2);
    assertThat(err.toString())
        .hasLineCount(2)
        .contains("--workers must be 1 to 16 but is 0", "--idle-wait must be 0 or more but is -1");
  }
}

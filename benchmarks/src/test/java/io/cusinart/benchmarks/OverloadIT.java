package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.benchmarks.overload.Overload;
import io.cusinart.benchmarks.overload.OverloadReport;
import io.cusinart.process.ProcessFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Ten times the load that a cluster can handle, with 256 MB for each process: excess tasks are
 * rejected, accepted ones completed, and no process runs out of memory.
 */
@Tag("long")
final class OverloadIT {

  private static final int FACTOR = 10;
  private static final List<String> SMALL = List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError");

  /** Configuration of a mutant whose limits are too high to have an effect. */
  private static final Map<String, String> NO_LIMITS =
      Map.of(
          "cusinart.execution.queue-bound", "1000000",
          "cusinart.execution.backlog-bound", "10000s",
          "cusinart.execution.max-in-flight", "10000000",
          "cusinart.execution.max-in-flight-bytes", "8GiB");

  @Test
  @Timeout(240)
  void overloadOfTenTimesIsShedWithoutRunningOutOfMemory() {
    assertLoadIsShed(Duration.ofSeconds(10));
  }

  @Test
  @Timeout(400)
  void overloadOfTenTimesForAMinuteIsShedWithoutRunningOutOfMemory() {
    assertLoadIsShed(Duration.ofMinutes(1));
  }

  private static void assertLoadIsShed(Duration length) {
    OverloadReport report = run(length, Map.of());

    assertThat(report.rejected()).as("rejected").isPositive();
    assertThat(report.other()).as("neither completed nor rejected").isZero();
    assertThat(report.open()).as("without an outcome").isZero();
    assertThat(report.recoveryMillis()).as("recovered").isNotNegative();
  }

  // The mutant: without effective limits the client keeps everything it submits. The load
  // follows the machine's speed, so a busy machine takes longer. A full heap ends the run.
  @Test
  @Timeout(900)
  void withoutLimitsAnOverloadedClientRunsOutOfMemory() {
    assertThatThrownBy(() -> run(Duration.ofMinutes(10), NO_LIMITS))
        .isInstanceOf(ProcessFailure.class)
        .hasMessageContaining("overloader")
        .hasMessageContaining("OutOfMemoryError");
  }

  private static OverloadReport run(Duration length, Map<String, String> config) {
    return new Overload(FACTOR, length, SMALL, config).run(_ -> {}).report();
  }
}

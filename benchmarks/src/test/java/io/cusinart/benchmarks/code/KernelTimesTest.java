package io.cusinart.benchmarks.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class KernelTimesTest {
  private final KernelTimes times = new KernelTimes();

  @Test
  void tableDividesTheSumsOfAllRoundsByThoseOfTheFirstSystem() {
    times.add("java", List.of("kernel LOGS 10 [1, 1]", "kernel JSON 50 [2, 2]"));
    times.add("worker", List.of("a warning", "kernel LOGS 60 [1, 1]", "kernel JSON 50 [2, 2]"));
    times.add("java", List.of("kernel LOGS 30 [1, 1]"));
    times.add("worker", List.of("kernel LOGS 100 [1, 1]"));

    assertThat(times.table())
        .containsExactly(
            "| job | java | worker |",
            "|---|---:|---:|",
            "| logs | 1.00 | 4.00 |",
            "| json | 1.00 | 1.00 |",
            "| geometric mean | 1.00 | 2.00 |");
  }

  @Test
  void differentResultFailsTheMeasurement() {
    times.add("java", List.of("kernel LOGS 10 [1, 1]"));

    assertThatThrownBy(() -> times.add("worker", List.of("kernel LOGS 10 [1, 2]")))
        .hasMessageContaining("worker computed [1, 2] instead of [1, 1] for LOGS");
  }
}

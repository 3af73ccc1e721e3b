package io.cusinart.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MetricsCollectorTest {

  @Test
  void theCollectorOfAClientAnswersItsFirstCallers() {
    var collector = MetricsCollector.ofClient(7, () -> 3);

    assertThat(IntStream.range(0, 8).parallel().mapToObj(_ -> collector.read()))
        .hasSize(8)
        .allSatisfy(report -> {
          assertThat(report.incarnation()).isEqualTo(7);
          assertThat(report.heapUsedBytes()).isPositive();
        });
  }
}

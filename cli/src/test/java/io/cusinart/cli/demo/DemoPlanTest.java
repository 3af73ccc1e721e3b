package io.cusinart.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DemoPlanTest {

  @ParameterizedTest
  @CsvSource({
    "3, true, 2, 1",
    "3, true, 8, 4",
    "3, false, 8, 3",
    "1, true, 8, 8",
    "16, true, 1, 1"
  })
  void survivingNodesHaveTheFewestThreadsThatUseAllProcessors(
      int nodes, boolean kill, int processors, int threads) {
    assertThat(DemoPlan.of(nodes, 1_000, kill).threadsPerNode(processors)).isEqualTo(threads);
  }
}

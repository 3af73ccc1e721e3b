package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HangDetectorTest {

  @ParameterizedTest
  @CsvSource({"-1, 1", "0.5, 1", "11, 1", "16, 2", "32, 4", "1000, 8"})
  void nodesOfAnOverloadedMachineGetMoreTime(double loadAverage, int factor) {
    assertThat(HangDetector.slowdown(loadAverage, 2)).isEqualTo(factor);
  }
}

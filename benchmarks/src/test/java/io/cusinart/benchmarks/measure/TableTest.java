package io.cusinart.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TableTest {

  @Test
  void numbersHaveAboutThreeSignificantDigits() {
    assertThat(Stream.of(30.04, 10.0, 1_234.6).map(Table::number))
        .containsExactly("30.0", "10", "1,235");
  }

  @Test
  void numbersOfAColumnAreAlignedToTheRight() {
    var grid = List.of(List.of("latency", "ms", "7"), List.of("rate", "1/s", "1,234"));

    assertThat(Table.aligned(grid)).containsExactly("latency  ms       7", "rate     1/s  1,234");
  }
}

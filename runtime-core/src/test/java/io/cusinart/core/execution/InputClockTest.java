package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The time of isolated inputs, on a given clock. */
final class InputClockTest {
  private final InputClock clock = new InputClock();

  @Test
  void theMeasurementOfAChildReplacesThatOfTheWorker() {
    clock.start(1_000);
    clock.stop(7, 1_500);

    assertThat(clock.read(2_000)).isEqualTo(7);
  }

  @Test
  void anInputThatCrashesOrStillRunsCountsWithoutTheStartOfItsChild() {
    clock.start(1_000);
    clock.stop(0, 1_030);
    clock.start(5_000);

    assertThat(clock.readEnded()).isEqualTo(30);
    assertThat(clock.read(5_004)).isEqualTo(34);
  }

  @Test
  void anInputThatNeverGetsAChildHasNoTime() {
    clock.stop(0, 1_000);

    assertThat(clock.read(2_000)).isZero();
  }
}

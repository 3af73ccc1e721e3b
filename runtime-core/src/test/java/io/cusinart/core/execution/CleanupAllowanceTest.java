package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pure")
final class CleanupAllowanceTest {

  private static final long SECOND = 1_000_000_000;

  private final CleanupAllowance allowance = new CleanupAllowance();

  /** Makes 5,000 calls, and returns the numbers of those that end, counted from 0. */
  private long[] endedCalls(long intervalNanos) {
    return LongStream.range(0, 5_000)
        .filter(call -> allowance.endsCall(false, 77 * SECOND + call * intervalNanos))
        .toArray();
  }

  @Test
  void fastLoopIsEndedOnceAfterASecond() {
    assertThat(endedCalls(SECOND / 1_000)).containsExactly(1_000);
  }

  @Test
  void slowTaskHasTenCalls() {
    assertThat(endedCalls(60 * SECOND)).containsExactly(10);
  }

  @Test
  void firstStalledCallIsEndedAndNoLaterOne() {
    assertThat(allowance.endsCall(true, 0)).isTrue();
    assertThat(allowance.endsCall(true, SECOND)).isFalse();
    assertThat(endedCalls(SECOND)).isEmpty();
  }
}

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
  private long[] endedCalls(boolean firstUnderWay, long intervalNanos) {
    return LongStream.range(0, 5_000)
        .filter(call ->
            allowance.endsCall(
                firstUnderWay && call == 0, false, 77 * SECOND + call * intervalNanos))
        .toArray();
  }

  @Test
  void callsThatBeginAfterTheCancellationWorkForASecond() {
    assertThat(endedCalls(false, SECOND / 1_000)).containsExactly(1_000);
  }

  @Test
  void loopThatIsCancelledInACallEndsSooner() {
    assertThat(endedCalls(true, SECOND / 1_000)).containsExactly(100);
  }

  @Test
  void slowLoopHasThreeCalls() {
    assertThat(endedCalls(true, SECOND)).containsExactly(3);
  }

  @Test
  void taskThatHasNoticedItsCancellationHasTheWholeSecond() {
    allowance.onNoticed();

    assertThat(endedCalls(true, SECOND / 1_000)).containsExactly(1_000);
  }

  @Test
  void slowTaskHasTenCalls() {
    assertThat(endedCalls(false, 60 * SECOND)).containsExactly(10);
  }

  @Test
  void firstStalledCallIsEndedAndNoLaterOne() {
    assertThat(allowance.endsCall(true, true, 0)).isTrue();
    assertThat(allowance.endsCall(false, true, SECOND)).isFalse();
    assertThat(endedCalls(false, SECOND)).isEmpty();
  }
}

package io.cusinart.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IdleWaitTest {

  private final List<String> progress = new ArrayList<>();

  private String await(int deadlineSeconds, long... busyPercent) {
    return IdleWait.await(
        deadlineSeconds, Arrays.stream(busyPercent).iterator()::nextLong, progress::add);
  }

  @Test
  void theWaitEndsWithTheFirstIdleSample() {
    assertThat(await(300, 100, 11, 4)).isEqualTo("idle (4 % busy)");
    assertThat(progress).hasSize(1);
  }

  @Test
  void aMachineThatIsBusyAtTheDeadlineIsReported() {
    assertThat(await(6, 100, 90, 80)).isEqualTo("NOT IDLE (80 % busy)");
  }

  @Test
  void testsDoNotWaitForAnIdleMachine() {
    assertThat(IdleWait.await(progress::add)).isEqualTo("not checked for other work");
  }

  @Test
  void stolenTimeIsBusyAndGuestTimeIsNotCountedTwice() {
    assertThat(IdleWait.busyPercent("cpu  5 0 5 100 0 0 0 0 0 0", "cpu  35 0 15 250 0 0 0 10 30 0"))
        .isEqualTo(25);
  }
}

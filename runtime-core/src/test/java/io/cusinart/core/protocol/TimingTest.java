package io.cusinart.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.Payload;
import org.junit.jupiter.api.Test;

final class TimingTest {

  /**
   * Turns red when waiting counts as run time: parents would seem to take minutes, and their child
   * tasks would be rejected.
   */
  @Test
  void timeSpentWaitingForOwnTasksIsNoCost() {
    assertThat(new Reply.Timing(0, 10_000, 0, 9_000).costNanos()).isEqualTo(1_000);
    assertThat(new Reply.Timing(0, 10_000, 400, 9_000).costNanos()).isEqualTo(400);
    assertThat(new Reply.Timing(0, 10_000, 100, 9_000).costNanos()).isEqualTo(1_000);
    assertThat(new Reply.Timing(0, 10_000, 0, 10_000).costNanos()).isEqualTo(1);
  }

  @Test
  void onlySmallResultsOfTasksThatHaveQueuedLinger() {
    assertThat(lingerNanos(1_999_999, 8)).isZero();
    assertThat(lingerNanos(4_000_000, 8)).isEqualTo(2_000_000);
    assertThat(lingerNanos(Long.MAX_VALUE, 8)).isEqualTo(5_000_000);
    assertThat(lingerNanos(4_000_000, 4_097)).isZero();
  }

  private static long lingerNanos(long queuedNanos, int bytes) {
    var key = new AttemptKey(new TaskId(1, 2), 1, 3);
    var timing = new Reply.Timing(queuedNanos, 1);
    return ReplyCodec.INSTANCE.lingerNanos(
        new Reply.Completed(key, new Payload(new byte[bytes]), timing, null, false));
  }
}

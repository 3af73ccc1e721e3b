package io.cusinart.core.operator.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskId;
import io.cusinart.core.operator.history.TimelineCommand.Cursor;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class AttemptHistoryTest {
  private static final TimelinePage.Code CODE = new TimelinePage.Code("Work", 7, false);
  private static final long SECOND = 1_000_000_000;
  private static final Cursor START = new Cursor(null, 0);

  private final AttemptHistory history = new AttemptHistory(0);

  private void add(long sequence) {
    history.add(
        new AttemptRecord(
            new TimelinePage.Identity(new TaskId(1, sequence).toString(), 1, false),
            1,
            CODE,
            1_000,
            4_000,
            TimelinePage.State.COMPLETED,
            Optional.empty(),
            new NotableInput(new TaskId(1, sequence), Optional.empty(), 3_000)));
  }

  private TimelinePage page(Cursor cursor, long nowNanos) {
    return history.page(cursor, 0, List.of(), nowNanos);
  }

  @Test
  void aFloodOfShortAttemptsIsSampledAndHidesNoOthers() {
    long admitted =
        LongStream.range(0, 100_000).filter(i -> history.admit(false, 1, i * 100_000)).count();

    assertThat(admitted).isEqualTo(AttemptHistory.BURST + 10L * AttemptHistory.PER_SECOND - 1);
    assertThat(history.admit(true, 1, 10 * SECOND - 1)).isTrue();
    assertThat(history.admit(false, SECOND, 10 * SECOND - 1)).isTrue();
    assertThat(page(START, 10 * SECOND).sampled()).isTrue();
    assertThat(page(START, 14 * SECOND).sampled()).isFalse();
    assertThat(page(START, 14 * SECOND).completeMicros()).isBetween(3_000_000L, 4_000_000L);
  }

  @Test
  void aStragglerIsKeptAmongFloodsOfLongAndOfFailedAttempts() {
    for (int i = 0; i < 10_000; i++) {
      var _ = history.admit(i % 2 == 0, SECOND / 10, 0);
    }

    assertThat(history.admit(false, SECOND / 10, 0)).isFalse();
    assertThat(history.admit(true, 1, 0)).isFalse();
    assertThat(history.admit(false, 4 * SECOND / 10, 0)).isTrue();
    assertThat(history.admit(true, 4 * SECOND, 0)).isTrue();
  }

  @Test
  void aReaderGetsEachAttemptOnceWithTimesRelativeToTheReply() {
    add(1);
    TimelinePage first = page(START, 10_000);
    add(2);
    add(3);
    TimelinePage second = page(new Cursor(first.history(), first.last()), 10_000);

    assertThat(first.sampled()).isFalse();
    assertThat(first.completeMicros()).isEqualTo(Long.MAX_VALUE);
    assertThat(first.ended())
        .containsExactly(
            new TimelinePage.Span(
                new TimelinePage.Identity("t-1-1", 1, false),
                1,
                CODE,
                9,
                3,
                TimelinePage.State.COMPLETED,
                null));
    assertThat(second.ended())
        .extracting(TimelinePage.Span::task)
        .containsExactly("t-1-2", "t-1-3");
    assertThat(page(new Cursor(first.history(), Long.MAX_VALUE), 0).ended()).isEmpty();
    assertThat(page(new Cursor(first.history(), Long.MIN_VALUE), 0).ended()).hasSize(3);
    assertThat(page(new Cursor("of an earlier process", 2), 0).ended()).hasSize(3);
  }

  @Test
  void theOldestAttemptsAreEvicted() {
    LongStream.rangeClosed(1, AttemptHistory.CAPACITY + 5).forEach(this::add);

    assertThat(page(START, 0).ended())
        .hasSize(AttemptHistory.CAPACITY)
        .first()
        .extracting(TimelinePage.Span::task)
        .isEqualTo("t-1-6");
  }
}

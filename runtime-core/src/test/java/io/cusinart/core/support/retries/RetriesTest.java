package io.cusinart.core.support.retries;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RetriesTest {
  private static final Duration DAY = Duration.ofDays(1);

  private final AtomicInteger attempts = new AtomicInteger();

  private Optional<Integer> succeedThirdTime() {
    return Optional.of(attempts.incrementAndGet()).filter(count -> count == 3);
  }

  @Test
  void delaysDoubleUpToTheMaximum() {
    var backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));

    assertThat(Stream.of(1, 2, 3, 4, Integer.MAX_VALUE).map(backoff::after))
        .map(Duration::toSeconds)
        .containsExactly(1L, 2L, 4L, 5L, 5L);
  }

  @Test
  void pollingReturnsTheFirstResult() {
    assertThat(Polling.until(DAY, Duration.ZERO, this::succeedThirdTime)).contains(3);
  }

  @Test
  void pollingWithoutTimeMakesOneAttempt() {
    assertThat(Polling.until(Duration.ZERO, DAY, this::succeedThirdTime)).isEmpty();
    assertThat(attempts).hasValue(1);
  }

  @Test
  void interruptEndsPollingAndRemainsSet() {
    Thread.currentThread().interrupt();

    Optional<Integer> result = Polling.until(DAY, DAY, this::succeedThirdTime);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(result).isEmpty();
  }
}

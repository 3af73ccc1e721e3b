package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.settings.SubmissionSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InFlightLimiterTest {

  private static final long SECOND = 1_000_000_000;
  private static final long HEAP = 1L << 30;

  private final List<String> woken = new ArrayList<>();
  private final InFlightLimiter inFlight =
      new InFlightLimiter(new SubmissionSettings(100, 1_000, 0), HEAP, Runnable::run, 0);

  private static EncodedTask task(int bytes, int elements) {
    return new EncodedTask(
        "x",
        Payload.EMPTY,
        new Payload(new byte[bytes]),
        ComputationCost.UNKNOWN,
        Options.DEFAULT,
        elements);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 100, 12000, heap",
    "0, 10000, 30000, heap",
    "0, 1000000, 65536, heap",
    "12000, 10000, 12000, intended"
  })
  void defaultLimitFollowsTheSlotsAsFarAsTheHeapAllows(
      int setting, int slots, int limit, String advice) {
    var limiter =
        new InFlightLimiter(new SubmissionSettings(setting, 0, 0), HEAP, Runnable::run, 0);
    limiter.followSlots(slots);
    limiter.acquire(task(0, limit - 1));

    assertThat(limiter.tryAcquire(task(0, 0))).isEmpty();
    assertThat(limiter.tryAcquire(task(0, 0))).isPresent();
    assertThat(limiter.describeMapLimit()).startsWith(limit + " tasks").contains(advice);
  }

  @Test
  void waitingMapIsWokenWhenTheClusterGrows() {
    var limiter = new InFlightLimiter(new SubmissionSettings(0, 0, 0), HEAP, Runnable::run, 0);
    limiter.acquire(task(0, 9_000));
    assertThat(limiter.hasCapacity(() -> woken.add("map"))).isFalse();

    limiter.followSlots(5_000);

    assertThat(woken).containsExactly("map");
  }

  // Fails if bytes are not counted.
  @Test
  void taskAboveTheByteLimitIsRejectedWithValueLimitAndCure() {
    assertThat(inFlight.tryAcquire(task(600, 0))).isEmpty();

    assertThat(inFlight.tryAcquire(task(600, 0)))
        .hasValueSatisfying(rejection ->
            assertThat(rejection.detail())
                .isEqualTo(
                    "this engine has tasks of 600 bytes in flight, this task has 600 bytes, and the"
                        + " limit (cusinart.execution.max-in-flight-bytes) is 1000; wait for tasks"
                        + " to complete, use map, or raise the limit"));
    assertThat(inFlight.tasks()).isEqualTo(1);
    assertThat(inFlight.bytes()).isEqualTo(600);
  }

  // Fails if a task larger than the limit can never run.
  @Test
  void singleTaskLargerThanTheLimitIsAdmitted() {
    assertThat(inFlight.tryAcquire(task(5_000, 0))).isEmpty();
    assertThat(inFlight.tryAcquire(task(1, 0))).isPresent();
  }

  @Test
  void elementsOfABatchCountAsTasks() {
    inFlight.acquire(task(0, 100));

    assertThat(inFlight.tryAcquire(task(0, 0)))
        .hasValueSatisfying(rejection ->
            assertThat(rejection.detail())
                .startsWith("this engine has 100 tasks in flight")
                .contains("max-in-flight) is 100"));
    inFlight.release(task(0, 100));
    assertThat(inFlight.tryAcquire(task(0, 0))).isEmpty();
  }

  // Fails if no waiter is woken: a map would never continue.
  @Test
  void waitingMapIsWokenOnceWhenThereIsCapacity() {
    Runnable wake = () -> woken.add("map");
    inFlight.acquire(task(700, 0));
    inFlight.acquire(task(100, 0));
    assertThat(inFlight.hasCapacity(wake)).isFalse();
    assertThat(inFlight.hasCapacity(wake)).isFalse();

    inFlight.release(task(10, 0));
    assertThat(woken).as("790 are out, and 750 are the limit").isEmpty();
    inFlight.release(task(90, 0));
    inFlight.release(task(90, 0));

    assertThat(woken).containsExactly("map");
    assertThat(inFlight.hasCapacity(wake)).isTrue();
  }

  @Test
  void singleTaskIsAdmittedWhileAMapWaits() {
    inFlight.acquire(task(800, 0));

    assertThat(inFlight.hasCapacity(() -> {})).isFalse();
    assertThat(inFlight.tryAcquire(task(200, 0))).isEmpty();
  }

  /**
   * With 500 bytes released per second, one fifth of the new rate counts at once, and the delay is
   * the time to release a tenth of the limit.
   */
  @Test
  void retryAfterFollowsFromTheMeasuredReleaseRate() {
    inFlight.acquire(task(1_000, 0));
    assertThat(inFlight.tryAcquire(task(1, 0)).orElseThrow().retryAfter())
        .isEqualTo(Duration.ofSeconds(1));

    inFlight.release(task(500, 0));
    inFlight.acquire(task(500, 0));
    inFlight.updateRates(SECOND);

    assertThat(inFlight.tryAcquire(task(1, 0)).orElseThrow().retryAfter())
        .isEqualTo(Duration.ofSeconds(1));
    for (int i = 2; i < 30; i++) {
      inFlight.release(task(500, 0));
      inFlight.acquire(task(500, 0));
      inFlight.updateRates(i * SECOND);
    }
    assertThat(inFlight.tryAcquire(task(1, 0)).orElseThrow().retryAfter())
        .isBetween(Duration.ofMillis(195), Duration.ofMillis(205));
  }
}

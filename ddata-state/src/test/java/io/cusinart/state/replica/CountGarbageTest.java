package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests how the counts of workers that have gone are folded and dropped. */
final class CountGarbageTest {
  private static final Optional<Duration> MINUTE = Optional.of(Duration.ofMinutes(1));

  private long nowMillis = 1_000;
  private long incarnations;
  private final TestWorker heir = worker();
  private final TestWorker other = worker();

  private TestWorker worker() {
    return new TestWorker(++incarnations, Optional.empty(), () -> Instant.ofEpochMilli(nowMillis));
  }

  private void countAndLeave(long by) {
    TestWorker leaving = worker();
    leaving.increment("visits", by);
    leaving.replica.retired().includeOwn();
    leaving.passCountsTo(heir);
  }

  @Test
  void deletionThatIsConcurrentWithAFoldRemovesExactlyWhatItHasSeen() {
    countAndLeave(1);
    countAndLeave(10);
    other.repairFrom(heir);
    countAndLeave(100);

    other.delete("visits");
    heir.replica.retired().fold();
    other.repairFrom(heir);
    other.sendTo(heir);
    heir.sendTo(other);

    assertThat(other.counts("visits")).hasSize(1);
    assertThat(other.sum("visits")).isEqualTo(100);
  }

  @Test
  void countsWhoseSumWouldOverflowStayApart() {
    countAndLeave(Long.MAX_VALUE);
    countAndLeave(1);

    heir.replica.retired().fold();

    assertThat(heir.counts("visits")).hasSize(2);
  }

  @Test
  void expiredCountOfAKilledWorkerIsDroppedOnlyAfterAComparison() {
    other.increment("rate", 1, MINUTE);
    heir.repairFrom(other);

    nowMillis += 90_000;
    assertThat(heir.sweeper.sweep()).isTrue();
    assertThat(heir.counts("rate")).hasSize(1);

    heir.sweeper.onCompared(nowMillis, false);
    nowMillis += 5_000;
    assertThat(heir.sweeper.sweep()).isFalse();
    assertThat(heir.counts("rate")).isEmpty();
  }

  @Test
  void listenerIsCalledAtTheExpiryOfAnotherWorkersValue() {
    other.update(
        "user", MINUTE, builder -> builder.put(new EntryKey("user", 5), EncodedValue.EMPTY));
    heir.repairFrom(other);
    var calls = new AtomicInteger();
    heir.replica.listen(
        new Replica.Location("user", false),
        new Replica.Listener() {
          @Override
          public void onChanged() {
            calls.incrementAndGet();
          }

          @Override
          public void onClosed() {}
        });

    nowMillis += 59_999;
    heir.sweeper.sweep();
    assertThat(calls).hasValue(0);
    nowMillis++;
    heir.sweeper.sweep();
    other.sweeper.sweep();

    assertThat(calls).hasValue(1);
    assertThat(other.bucket("user").size()).isZero();
    assertThat(heir.bucket("user").size()).as("within the margin for clocks").isOne();
  }
}

package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests each rule by which changes are numbered, and count as received or confirmed. */
final class NumberingRulesTest {
  private final ChangeLog log = new ChangeLog(10);
  private final ChangeNumbers numbers = new ChangeNumbers(log, Runnable::run);
  private final ReceivedChanges received = numbers.from(1);

  @Test
  void sealWithoutChangesUsesNoNumberAndHidesNoGap() {
    assertThat(log.addGap()).isEqualTo(11);
    assertThat(log.seal()).isEqualTo(11);
    assertThat(log.since(10).after()).isEqualTo(11);
  }

  @Test
  void changesBehindAGapCountOnceTheWholeGapIsClosed() {
    received.record(5, 6);
    received.record(6, 7);
    received.record(0, 4);
    assertThat(received.complete()).isEqualTo(4);

    received.record(0, 5);
    assertThat(received.complete()).isEqualTo(7);
  }

  @Test
  void waitsForOneNumberShareARequestUntilItIsGivenUp() {
    var requests = new ArrayList<CompletableFuture<Boolean>>();
    assertThat(received.whenComplete(0, requests::add)).isCompletedWithValue(true);
    assertThat(received.whenComplete(1, requests::add))
        .isSameAs(received.whenComplete(1, requests::add));

    received.giveUp(1);
    assertThat(received.whenComplete(1, requests::add)).isNotDone();
    assertThat(requests).hasSize(2);
  }

  @Test
  void writersThatHaveLeftAreForgottenOnlyIfThereAreThousands() {
    received.record(0, 1);
    numbers.prune(Set.of());
    assertThat(numbers.has(1, 1)).isTrue();

    LongStream.rangeClosed(2, 2_001).forEach(numbers::from);
    numbers.prune(Set.of());
    assertThat(numbers.has(1, 1)).isFalse();
    assertThat(numbers.stable(1)).isZero();
  }

  @Test
  void catchUpFailsBeforeReplicationHasStarted() {
    assertThat(numbers.catchUp(1, 1)).isCompletedWithValue(false);
  }

  @Test
  void majorityNeedsAConfiguredSizeAndEnoughWorkers() {
    Consistency majority = Consistency.majority(Duration.ofSeconds(1));
    assertThat(new Quorum(0, 1).rejection(Consistency.local())).isEmpty();
    assertThat(new Quorum(0, 1).rejection(majority))
        .containsInstanceOf(RuntimeFailure.Invalid.class);
    assertThat(new Quorum(3, 1).rejection(majority))
        .containsInstanceOf(RuntimeFailure.Unavailable.class);
  }
}

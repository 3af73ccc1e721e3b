package io.cusinart.core.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ThinClientsTest {
  private final AtomicLong nowNanos = new AtomicLong();
  private final AtomicInteger calls = new AtomicInteger();

  /** Calls a client that answers the third call; each call takes 30 s. */
  private String call(Duration lease) {
    return ThinClients.callPatiently(
        () -> lease,
        nowNanos::get,
        () -> {
          nowNanos.addAndGet(Duration.ofSeconds(30).toNanos());
          if (calls.incrementAndGet() < 3) {
            throw new RuntimeFailure.Unavailable("no answer", Duration.ZERO);
          }
          return "answer";
        });
  }

  @Test
  void callIsRepeatedWhileTheClientMayBeSuspended() {
    assertThat(call(Duration.ofMinutes(10))).isEqualTo("answer");
  }

  @Test
  void callIsNotRepeatedForLongerThanTheLease() {
    assertThatThrownBy(() -> call(Duration.ofSeconds(40))).hasMessage("no answer");
    assertThat(calls).hasValue(2);
  }

  @Test
  void callToAMemberIsNotRepeated() {
    assertThatThrownBy(() -> call(Duration.ZERO)).hasMessage("no answer");
    assertThat(calls).hasValue(1);
  }
}

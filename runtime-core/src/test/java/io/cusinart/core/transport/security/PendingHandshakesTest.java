package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class PendingHandshakesTest {

  private static final Duration TIMEOUT = Duration.ofNanos(100);

  private final AtomicLong clock = new AtomicLong(-50);
  private final List<String> closed = new ArrayList<>();
  private final PendingHandshakes<String> handshakes =
      new PendingHandshakes<>(() -> 2, clock::get, closed::add);

  @Test
  void oldestHandshakeIsClosedWhenThereIsOneTooMany() {
    handshakes.arrived("a");
    handshakes.arrived("b");
    assertThat(closed).isEmpty();

    handshakes.arrived("c");

    assertThat(closed).containsExactly("a");
    assertThat(handshakes.left("a")).isFalse();
    assertThat(handshakes.left("b")).isTrue();
  }

  @Test
  void completedHandshakeMakesRoomForAnother() {
    handshakes.arrived("a");
    handshakes.arrived("b");
    assertThat(handshakes.left("b")).isTrue();
    assertThat(handshakes.left("b")).isFalse();

    handshakes.arrived("c");

    assertThat(closed).isEmpty();
  }

  @Test
  void handshakesBeyondTheTimeoutExpireOnce() {
    handshakes.arrived("a");
    clock.addAndGet(60);
    handshakes.arrived("b");
    clock.addAndGet(39);
    assertThat(handshakes.expired(TIMEOUT)).isEmpty();
    clock.addAndGet(1);

    assertThat(handshakes.expired(TIMEOUT)).containsExactly("a");
    assertThat(handshakes.expired(TIMEOUT)).isEmpty();
    assertThat(handshakes.left("b")).isTrue();
  }
}

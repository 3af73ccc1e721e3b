package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A call from within an action or a drain stands for one by another thread at that time. */
final class DrainLockTest {
  private final DrainLock lock = new DrainLock();
  private final List<String> events = new ArrayList<>();

  @BeforeEach
  void setDrainer() {
    lock.setDrainer(record("wake"));
  }

  private Runnable record(String event) {
    return () -> events.add(event);
  }

  @Test
  void drainerIsWokenOnceUntilItDrains() {
    lock.request();
    lock.request();
    lock.drain(record("drain"));
    lock.request();

    assertThat(events).containsExactly("wake", "drain", "wake");
  }

  @Test
  void requestDuringTheActionIsServedByTheHolder() {
    lock.drainAfter(lock::request, record("drain"));

    assertThat(events).containsExactly("drain");
  }

  @Test
  void requestDuringADrainWakesTheDrainer() {
    lock.drainAfter(lock::request, lock::request);

    assertThat(events).containsExactly("wake");
  }

  @Test
  void drainerThatFindsTheLockHeldIsWokenAgain() {
    lock.drainAfter(lock::request, () -> lock.drain(record("concurrent drain")));

    assertThat(events).containsExactly("wake");
  }

  @Test
  void secondThreadRunsItsActionWithoutDraining() {
    lock.drainAfter(lock::request, () -> lock.drainAfter(record("action"), record("drain")));

    assertThat(events).containsExactly("action");
  }

  @Test
  void actionThatThrowsLeavesItsRequestToTheDrainer() {
    Runnable failing =
        () -> {
          lock.request();
          throw new IllegalStateException();
        };

    assertThatIllegalStateException().isThrownBy(() -> lock.drainAfter(failing, record("drain")));
    lock.drain(record("drain"));

    assertThat(events).containsExactly("wake", "drain");
  }
}

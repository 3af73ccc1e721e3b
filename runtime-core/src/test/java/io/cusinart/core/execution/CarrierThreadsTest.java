package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Virtual threads that compute, and the carriers that remain for others. */
final class CarrierThreadsTest {

  /** No check runs here, so the test fails unless the carriers are added in advance. */
  @Test
  void threadsWithAReservedCarrierDoNotStarveOtherVirtualThreads() throws InterruptedException {
    int count = Math.min(100, Runtime.getRuntime().availableProcessors() + 1);
    var running = new CountDownLatch(count);
    var stop = new AtomicBoolean();
    Runnable compute =
        () -> {
          running.countDown();
          while (!stop.get()) {
            Thread.onSpinWait();
          }
        };
    try {
      for (int i = 0; i < count; i++) {
        Thread.startVirtualThread(CarrierThreads.ofThisJvm().withReservedCarrier(compute));
      }

      assertThat(running.await(30, TimeUnit.SECONDS)).isTrue();
      assertThat(Thread.startVirtualThread(() -> {}).join(Duration.ofSeconds(30))).isTrue();
    } finally {
      stop.set(true);
    }
  }
}

package io.cusinart.core.operator.debug;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** The readings of a real thread. */
final class ThreadClocksTest {
  private final Semaphore end = new Semaphore(0);
  private volatile boolean spinning;

  private void spinAndPark() {
    spinning = true;
    while (spinning) {
      Thread.onSpinWait();
    }
    end.acquireUninterruptibly();
  }

  @Test
  void anIntervalHasTheStateInWhichItBegan() {
    Thread thread = Thread.ofPlatform().daemon().start(this::spinAndPark);
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> spinning);
      var clocks = new ThreadClocks();
      spinning = false;
      await().atMost(Duration.ofMinutes(1)).until(() -> thread.getState() == Thread.State.WAITING);

      assertThat(clocks.read())
          .filteredOn(event -> event.threadId == thread.threadId())
          .extracting(event -> event.state)
          .containsExactly("JAVA");
    } finally {
      spinning = false;
      end.release();
    }
  }
}

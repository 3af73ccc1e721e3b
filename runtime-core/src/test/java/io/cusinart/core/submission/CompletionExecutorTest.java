package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class CompletionExecutorTest {

  private static final int CORE_THREADS = 2;
  private static final int MANY = 10_000;

  private final CompletionExecutor completions = new CompletionExecutor(CORE_THREADS);

  @Test
  void completionsSubmittedByManyThreadsAllRun() throws InterruptedException {
    var done = new CountDownLatch(4 * MANY);
    for (int i = 0; i < 4; i++) {
      Thread.ofPlatform()
          .start(() -> {
            for (int j = 0; j < MANY; j++) {
              completions.execute(done::countDown);
            }
          });
    }

    assertThat(done.await(30, TimeUnit.SECONDS)).as("all were run").isTrue();
  }

  @Test
  void completionsOfABatchStartAfterItOnAllCoreThreads() throws InterruptedException {
    var gate = new Semaphore(0);
    var running = new CountDownLatch(CORE_THREADS);
    try {
      completions.runBatch(() -> {
        for (int i = 0; i < CORE_THREADS; i++) {
          completions.execute(() -> {
            running.countDown();
            gate.acquireUninterruptibly();
          });
        }
        assertThat(completions.threads()).isZero();
      });

      assertThat(running.await(30, TimeUnit.SECONDS)).as("all run concurrently").isTrue();
    } finally {
      gate.release(CORE_THREADS);
    }
  }

  @Test
  void completionsOfABatchThatThrowsStillRun() throws InterruptedException {
    var done = new CountDownLatch(1);
    Runnable failing =
        () -> {
          completions.execute(done::countDown);
          throw new IllegalStateException();
        };

    assertThatIllegalStateException().isThrownBy(() -> completions.runBatch(failing));

    assertThat(done.await(30, TimeUnit.SECONDS)).as("it was run").isTrue();
  }

  @Test
  void noCompletionIsLostWhileOtherThreadsRunBatches() throws InterruptedException {
    var done = new CountDownLatch(4 * MANY);
    Runnable add = () -> completions.execute(done::countDown);
    for (int i = 0; i < 4; i++) {
      Runnable step = i % 2 == 0 ? add : () -> completions.runBatch(add);
      Thread.ofPlatform()
          .start(() -> {
            for (int j = 0; j < MANY; j++) {
              step.run();
            }
          });
    }

    assertThat(done.await(30, TimeUnit.SECONDS)).as("all were run").isTrue();
  }

  /** Fails (the last completion never runs) if no threads are added while all of them block. */
  @Test
  void blockedCompletionsDoNotDelayTheOthersForever() {
    var gate = new Semaphore(0);
    var done = new AtomicInteger();
    for (int i = 0; i < 20; i++) {
      completions.execute(gate::acquireUninterruptibly);
    }
    completions.execute(done::incrementAndGet);

    Awaitility.await()
        .atMost(20, TimeUnit.SECONDS)
        .until(() -> {
          completions.addThreadsIfStalled(System.nanoTime());
          return done.get() == 1;
        });
    gate.release(20);
  }

  /** Fails (no thread is added) if threads are added only while no completion finishes at all. */
  @Test
  void slowlyDrainingQueueGetsMoreThreads() throws InterruptedException {
    var gate = new Semaphore(0);
    var waiting = new AtomicInteger();
    var done = new CountDownLatch(1);
    // One thread makes progress between two checks, so the executor is never completely stalled.
    for (int i = 0; i < 50; i++) {
      completions.execute(() -> {
        waiting.incrementAndGet();
        gate.acquireUninterruptibly();
      });
    }
    completions.execute(done::countDown);

    long now = 0;
    for (int look = 0; look < 20; look++) {
      int seen = waiting.get();
      gate.release();
      Awaitility.await().until(() -> waiting.get() > seen || done.getCount() == 0);
      now += 50_000_000;
      completions.addThreadsIfStalled(now);
    }
    assertThat(done.await(20, TimeUnit.SECONDS)).as("the last of them was run").isTrue();
    gate.release(50);
  }

  /** Fails (thousands of threads) if threads are added although all processors are busy. */
  @Test
  void threadsNeverOutnumberUnfinishedCompletions() {
    int all = Runtime.getRuntime().availableProcessors() + 1;
    var over = new AtomicBoolean();
    for (int i = 0; i < all; i++) {
      completions.execute(() -> {
        while (!over.get()) {
          Thread.onSpinWait();
        }
      });
    }

    for (int look = 0; look < 12; look++) {
      completions.addThreadsIfStalled(look);
    }
    int threads = completions.threads();
    over.set(true);

    assertThat(threads).isLessThanOrEqualTo(all);
  }

  /**
   * Fails (the remaining completions never run) if a thread that ended by an exception is not
   * replaced.
   */
  @Test
  void completionThatThrowsDoesNotStopTheOthers() throws InterruptedException {
    var done = new CountDownLatch(100);
    for (int i = 0; i < 100; i++) {
      completions.execute(() -> {
        // Awaitility would blame another test for an exception that reaches the default handler.
        Thread.currentThread().setUncaughtExceptionHandler((_, _) -> {});
        done.countDown();
        throw new IllegalStateException("thrown by a subscriber, on purpose");
      });
    }

    assertThat(done.await(20, TimeUnit.SECONDS)).as("all were run").isTrue();
  }
}

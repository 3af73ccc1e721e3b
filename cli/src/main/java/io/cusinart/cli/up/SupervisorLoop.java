package io.cusinart.cli.up;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The single thread on which the state of nodes changes. Thread-safe. Steps that are submitted
 * after the loop was closed are dropped.
 */
final class SupervisorLoop implements AutoCloseable {

  // A listener may block for at most this long when the loop is closed.
  private static final long CLOSE_DEADLINE_SECONDS = 5;

  private final ScheduledThreadPoolExecutor executor;
  private final Consumer<String> errorOutput;
  private volatile @Nullable Thread thread;

  SupervisorLoop(Consumer<String> errorOutput) {
    this.errorOutput = errorOutput;
    this.executor = new ScheduledThreadPoolExecutor(1, this::newThread);
    executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  private Thread newThread(Runnable work) {
    Thread created = Thread.ofPlatform().daemon().name("supervisor").unstarted(work);
    thread = created;
    return created;
  }

  void run(Runnable step) {
    executor.execute(() -> runGuarded(step));
  }

  /**
   * Runs a step on the loop and returns its result, or throws its exception. Blocks.
   *
   * @throws RuntimeFailure.Indeterminate if the loop is closed or blocked
   */
  <T> T call(Supplier<T> step) {
    try {
      return CompletableFuture.supplyAsync(step, executor)
          .orTimeout(CLOSE_DEADLINE_SECONDS, TimeUnit.SECONDS)
          .join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException thrown
          ? thrown
          : new RuntimeFailure.Indeterminate("`up` is stopping or blocked; see its output");
    }
  }

  void runAfter(Duration delay, Runnable step) {
    var _ = executor.schedule(() -> runGuarded(step), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a step on the calling thread. An exception is printed in one line and not propagated. */
  void runGuarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) { // from a listener; nothing above this method would report it
      report(e);
    }
  }

  private void report(RuntimeException failure) {
    try {
      errorOutput.accept("the supervisor goes on after: " + failure);
    } catch (RuntimeException _) {
      // The output itself failed, so there is no way to report it.
    }
  }

  /**
   * Drops pending steps and waits for the running one, without interrupting it. Blocks for at most
   * 5 s.
   */
  @Override
  public void close() {
    if (Thread.currentThread().equals(thread)) {
      throw new IllegalStateException(
          "a listener cannot close its supervisor: close it in another thread");
    }
    executor.shutdown();
    try {
      executor.awaitTermination(CLOSE_DEADLINE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // continue to close, so that no node is left running
    }
  }
}

package io.cusinart.core.leases;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread on which a node decides about leases. It is a platform thread, because tasks may
 * occupy all carriers of virtual threads for longer than a lease. It ends while it has no work.
 * Thread-safe.
 */
final class LeaseThread implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseThread.class);
  private static final long IDLE_SECONDS = 10;

  private final ScheduledThreadPoolExecutor executor;

  LeaseThread() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    this.executor =
        new ScheduledThreadPoolExecutor(
            1,
            action -> {
              Thread thread =
                  Thread.ofPlatform().daemon().name("cusinart-leases").unstarted(action);
              thread.setContextClassLoader(loader);
              return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());
    executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    executor.allowCoreThreadTimeOut(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void execute(Runnable action) {
    after(Duration.ZERO, action);
  }

  /** Runs an action after a delay, unless the thread is closed by then. */
  void after(Duration delay, Runnable action) {
    var _ = executor.schedule(() -> runGuarded(action), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static void runGuarded(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | OutOfMemoryError thrown) { // the top frame of this thread
      LOG.error("A step of the lease protocol failed", thrown);
    }
  }

  /** Runs the actions that are due, and drops all others. Does not block. Idempotent. */
  void close() {
    executor.shutdown();
  }

  /** Waits until the thread has ended after {@link #close}, or the time has passed. */
  void awaitClosed(Duration timeout) {
    try {
      var _ = executor.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.cusinart.core.node;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The system's time, and timers that share one thread. That thread only starts the virtual threads
 * on which the actions run. Thread-safe.
 */
final class NodeScheduler implements Scheduler, AutoCloseable {

  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final ScheduledThreadPoolExecutor timers;
  private final Function<Duration, Optional<Duration>> clockSkew;
  private volatile Consumer<OutOfMemoryError> outOfMemoryHandler = _ -> {};

  /**
   * Creates the scheduler of a node.
   *
   * @param clockSkew returns the skew of the clock if it exceeds a limit
   */
  NodeScheduler(Function<Duration, Optional<Duration>> clockSkew) {
    this.clockSkew = clockSkew;
    this.timers =
        new ScheduledThreadPoolExecutor(
            1,
            action ->
                withNodeLoader(
                    Thread.ofPlatform().daemon().name("cusinart-timers").unstarted(action)),
            new ThreadPoolExecutor.DiscardPolicy());
    timers.setRemoveOnCancelPolicy(true);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public Registration after(Duration delay, Runnable action) {
    Future<?> timer =
        timers.schedule(
            () -> runGuarded(() -> execute(action)), delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public void execute(Runnable action) {
    withNodeLoader(Thread.ofVirtual().name("cusinart-service").unstarted(() -> runGuarded(action)))
        .start();
  }

  /** Keeps a thread from inheriting the class loader of a shipped task that happens to start it. */
  private Thread withNodeLoader(Thread thread) {
    thread.setContextClassLoader(loader);
    return thread;
  }

  /** Sets the handler of errors that abort an action, or keep a timer from starting one. */
  void onOutOfMemory(Consumer<OutOfMemoryError> handler) {
    outOfMemoryHandler = handler;
  }

  private void runGuarded(Runnable action) {
    try {
      action.run();
    } catch (OutOfMemoryError error) {
      outOfMemoryHandler.accept(error);
      throw error;
    }
  }

  @Override
  public Optional<Duration> clockSkew(Duration limit) {
    return clockSkew.apply(limit);
  }

  /** Drops all timers. Actions scheduled from now on never run. */
  @Override
  public void close() {
    timers.shutdownNow();
  }
}

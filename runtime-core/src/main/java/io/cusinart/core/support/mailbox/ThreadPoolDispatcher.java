package io.cusinart.core.support.mailbox;

import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A dispatcher with daemon threads of its own. Thread-safe. */
public final class ThreadPoolDispatcher implements Dispatcher, AutoCloseable {

  /** The second thread serves the other mailboxes while one runs a slow strategy of the user. */
  private static final int THREADS = 2;

  private final ScheduledThreadPoolExecutor threads;
  private final Consumer<Error> onFatalError;

  /**
   * Creates a dispatcher whose threads have the context class loader of the caller.
   *
   * @param onFatalError receives an error that has stopped a mailbox permanently
   */
  public ThreadPoolDispatcher(String name, Consumer<Error> onFatalError) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    this.onFatalError = onFatalError;
    this.threads =
        new ScheduledThreadPoolExecutor(
            THREADS,
            action -> createThread(name, loader, action),
            new ThreadPoolExecutor.DiscardPolicy());
    threads.setRemoveOnCancelPolicy(true);
    threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  private static Thread createThread(String name, @Nullable ClassLoader loader, Runnable action) {
    Thread thread = Thread.ofPlatform().daemon().name(name).unstarted(action);
    thread.setContextClassLoader(loader);
    return thread;
  }

  @Override
  public void execute(Runnable action) {
    threads.execute(() -> runGuarded(action));
  }

  @Override
  public Registration schedule(Duration delay, Runnable action) {
    Future<?> timer =
        threads.schedule(() -> runGuarded(action), delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  private void runGuarded(Runnable action) {
    try {
      action.run();
    } catch (Error fatal) { // the top frame of this thread; the pool would discard the error
      onFatalError.accept(fatal);
    }
  }

  /** Drops all timers and lets the threads end. Does not block. */
  @Override
  public void close() {
    threads.shutdown();
  }
}

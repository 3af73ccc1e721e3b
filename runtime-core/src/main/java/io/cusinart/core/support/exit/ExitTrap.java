package io.cusinart.core.support.exit;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records that one task of a shipped build has tried to end the JVM, so that the task fails even if
 * its code catches the {@link ExitError}. It covers the task's thread, and all threads that are
 * started from there. Thread-safe.
 */
public final class ExitTrap {

  private static final Set<String> OWN_FRAMES =
      Set.of(ExitTrap.class.getName(), "io.cusinart.core.code.ProgramCalls");

  /** Threads may outlive the build, so a trap that is closed refers to nothing. */
  private static final ThreadLocal<@Nullable ExitTrap> CURRENT = new InheritableThreadLocal<>();

  private record Task(Thread thread, Runnable beforeInterrupt) {}

  // Guarded by this object.
  private @Nullable Task task;
  private @Nullable ExitError first;
  private long firstNanos;

  private ExitTrap(Task task) {
    this.task = task;
  }

  /**
   * Opens the trap of the task that the calling thread is about to run.
   *
   * @param beforeInterrupt runs before another thread's call interrupts the task; must not block
   */
  public static ExitTrap open(Runnable beforeInterrupt) {
    var trap = new ExitTrap(new Task(Thread.currentThread(), beforeInterrupt));
    CURRENT.set(trap);
    return trap;
  }

  /** Fails the task of the calling thread, if it has one, and throws an {@link ExitError}. */
  public static void failTask(String method, int status) {
    var error = new ExitError(method, status);
    // The submitter's message names the first frame, which must be the program's.
    error.setStackTrace(
        Arrays.stream(error.getStackTrace())
            .dropWhile(frame -> OWN_FRAMES.contains(frame.getClassName()))
            .toArray(StackTraceElement[]::new));
    ExitTrap trap = CURRENT.get();
    if (trap != null) {
      trap.record(error);
    }
    throw error;
  }

  private synchronized void record(ExitError error) {
    if (task == null || first != null) {
      return;
    }
    first = error;
    firstNanos = System.nanoTime();
    if (!task.thread().equals(Thread.currentThread())) {
      // The task may be waiting for something that the calling thread will now never do.
      task.beforeInterrupt().run();
      task.thread().interrupt();
    }
  }

  /**
   * Keeps the result of the calling thread's task from being stored if the task is going to fail.
   *
   * @throws ExitError if the task has tried to end the JVM
   */
  public static void requireNoCall() {
    ExitTrap trap = CURRENT.get();
    ExitError error = trap == null ? null : trap.first();
    if (error != null) {
      throw error;
    }
  }

  private synchronized @Nullable ExitError first() {
    return first;
  }

  /** Returns the error of a task that still runs this long after its call. */
  public synchronized Optional<ExitError> findIgnored(long nowNanos, long graceNanos) {
    return first != null && nowNanos - firstNanos >= graceNanos
        ? Optional.of(first)
        : Optional.empty();
  }

  /**
   * Closes the trap. Must be called on the task's thread when its code has returned or thrown.
   *
   * @throws ExitError if the task has tried to end the JVM
   */
  public synchronized void close() {
    ExitError error = first;
    task = null;
    first = null;
    if (error != null) {
      // Clears the interrupt of record().
      Thread.interrupted();
      throw error;
    }
  }
}

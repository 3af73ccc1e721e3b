package io.cusinart.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Owns child JVMs and ends all of them when it is closed. Thread-safe.
 *
 * <p>A lock ensures that a process is either ended by {@link #close} or not started at all.
 */
public final class ProcessGroup implements AutoCloseable {

  private static final Duration KILL_DEADLINE = Duration.ofSeconds(10);

  private final Duration grace;
  private final ReentrantLock lock = new ReentrantLock();
  private final List<JavaProcess> owned = new ArrayList<>();
  private boolean closed;

  private final ReentrantLock closeLock = new ReentrantLock();
  private @Nullable ShutdownGuard guard;

  private ProcessGroup(Duration grace) {
    this.grace = grace;
  }

  /** Creates a group that kills its processes without delay when it is closed or this JVM ends. */
  public static ProcessGroup open() {
    ProcessGroup group = new ProcessGroup(Duration.ZERO);
    group.guard = ShutdownGuard.run("process group", group::close);
    return group;
  }

  /**
   * Creates a group that sends SIGTERM first and kills the remaining processes after the grace
   * period. It has no shutdown hook: its owner must close it when the JVM ends, after other steps
   * of the shutdown.
   */
  public static ProcessGroup graceful(Duration grace) {
    return new ProcessGroup(grace);
  }

  /**
   * Starts a process that belongs to this group.
   *
   * @throws IllegalStateException if this group is closed
   * @throws ProcessFailure if the process cannot be started
   */
  public JavaProcess start(JavaCommand command) {
    lock.lock();
    try {
      if (closed) {
        throw new IllegalStateException(
            "cannot start %s: the process group is closed".formatted(command.name()));
      }
      JavaProcess process = JavaProcess.start(command);
      owned.add(process);
      var _ = process.onExit().thenRun(() -> removeExited(process));
      return process;
    } finally {
      lock.unlock();
    }
  }

  private void removeExited(JavaProcess process) {
    lock.lock();
    try {
      owned.remove(process);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the processes that are not known to have exited, in the order of their start. */
  public List<JavaProcess> processes() {
    lock.lock();
    try {
      return List.copyOf(owned);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends every process of this group, including paused ones, and all their child processes. Blocks,
   * even if interrupted, for the grace period and at most 10 seconds more. Further calls wait for
   * the first one.
   *
   * @throws ProcessFailure if a process survived SIGKILL
   */
  @Override
  public void close() {
    closeLock.lock();
    try {
      refuseStarts();
      List<JavaProcess> remaining = processes();
      if (!grace.isZero()) {
        remaining.forEach(ProcessGroup::terminate);
        awaitExits(remaining, grace);
      }
      kill(remaining);
      awaitExits(remaining, KILL_DEADLINE);
      requireExited(remaining);
      if (guard != null) {
        guard.remove();
      }
    } finally {
      closeLock.unlock();
    }
  }

  private void refuseStarts() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
  }

  private static void terminate(JavaProcess process) {
    process.terminate();
    if (process.paused() && process.alive()) {
      try {
        process.resume(); // only after SIGTERM, so that it does nothing else before
      } catch (ProcessFailure _) {
        // Ignored, because the process has just exited, or will be ended by SIGKILL.
      }
    }
  }

  // SIGKILL also ends paused processes; they are not resumed first, because they would then
  // continue to run for a moment. Descendants are listed beforehand, because they cannot be found
  // after the exit of their parent.
  private static void kill(List<JavaProcess> processes) {
    List<ProcessHandle> descendants =
        processes.stream().flatMap(process -> process.descendants().stream()).toList();
    processes.forEach(JavaProcess::kill);
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  private static void awaitExits(List<JavaProcess> processes, Duration timeout) {
    CountDownLatch exits = new CountDownLatch(processes.size());
    for (JavaProcess process : processes) {
      var _ = process.onExit().thenRun(exits::countDown);
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean interrupted = false;
    while (exits.getCount() > 0 && deadline - System.nanoTime() > 0) {
      try {
        if (exits.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          break;
        }
      } catch (InterruptedException _) {
        interrupted = true; // continue, so that an interrupted test leaves no process behind
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void requireExited(List<JavaProcess> processes) {
    List<String> alive =
        processes.stream().filter(JavaProcess::alive).map(JavaProcess::toString).toList();
    if (!alive.isEmpty()) {
      throw new ProcessFailure(
          "SIGKILL did not end %s within %s; look for processes in state D"
              .formatted(alive, KILL_DEADLINE));
    }
  }
}

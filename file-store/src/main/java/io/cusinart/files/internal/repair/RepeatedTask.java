package io.cusinart.files.internal.repair;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A platform thread that repeats a step, and pauses for the time that the step returns. */
public final class RepeatedTask implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(RepeatedTask.class);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
  private static final Duration AFTER_DEFECT = Duration.ofMinutes(1);

  private final Supplier<Duration> step;
  private final Thread thread;
  private volatile boolean closed;

  private RepeatedTask(String name, Supplier<Duration> step) {
    this.step = step;
    this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
  }

  /** Starts the thread. A step that fails is repeated. */
  public static RepeatedTask start(String name, Supplier<Duration> step) {
    var task = new RepeatedTask(name, step);
    task.thread.start();
    return task;
  }

  private void run() {
    while (!closed) {
      Duration pause = AFTER_FAILURE;
      try {
        pause = step.get();
      } catch (RuntimeFailure | CancellationException expected) {
        LOG.debug("A step has failed and will be repeated", expected);
      } catch (RuntimeException failed) {
        LOG.warn("A step of [{}] has failed and will be repeated", thread.getName(), failed);
        pause = AFTER_DEFECT;
      }
      if (!closed) {
        LockSupport.parkNanos(pause.toNanos());
      }
    }
  }

  /** Interrupts the step, and waits for up to a second until it has ended. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      boolean _ = thread.join(Duration.ofSeconds(1));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.cusinart.core.support.retries;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The wait for something that sends no notification. */
public final class Polling {

  /** One attempt, whose result is empty if another is needed. */
  public interface Attempt<T, E extends Exception> {
    Optional<T> run() throws E;
  }

  private Polling() {}

  /** Waits as {@link #until} does, and returns whether the condition has become true. */
  public static boolean await(Duration timeout, Duration interval, BooleanSupplier condition) {
    return until(timeout, interval, () -> Optional.of(condition.getAsBoolean()).filter(met -> met))
        .isPresent();
  }

  /**
   * Repeats an attempt until it has a result, and makes at least one. Blocks.
   *
   * @return empty after the timeout, or if the thread is interrupted, which it then remains
   */
  public static <T, E extends Exception> Optional<T> until(
      Duration timeout, Duration interval, Attempt<T, E> attempt) throws E {
    long startNanos = System.nanoTime();
    while (true) {
      Optional<T> result = attempt.run();
      if (result.isPresent()
          || Thread.currentThread().isInterrupted()
          || System.nanoTime() - startNanos >= timeout.toNanos()) {
        return result;
      }
      LockSupport.parkNanos(interval.toNanos());
    }
  }
}

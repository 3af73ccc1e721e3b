package io.cusinart.core.plugins;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The progress of a node's services from its start until it runs all that the other workers run.
 * Meanwhile the node takes no tasks of other nodes, because a task that needs a service would wait
 * here although another worker could run it. Thread-safe.
 */
public final class StartProgress {

  /** Limits the wait for one service, because a starting service may wait for a task itself. */
  static final Duration MAX_STANDSTILL = Duration.ofSeconds(20);

  private final LongSupplier nanoClock;
  private final AtomicInteger awaited = new AtomicInteger();
  private volatile long advancedNanos;
  private volatile boolean over;

  /**
   * Creates the progress of a node that has just started.
   *
   * @param programReady completes when the program has started its own services on the node
   */
  StartProgress(CompletionStage<?> programReady, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.advancedNanos = nanoClock.getAsLong();
    awaitAlso(programReady);
  }

  /** Adds a step of the start, which ends when the stage completes in any way. */
  void awaitAlso(CompletionStage<?> step) {
    awaited.incrementAndGet();
    var _ = step.whenComplete((_, _) -> awaited.decrementAndGet());
  }

  /** Adds a step unless all earlier ones have ended, so that the node may already take tasks. */
  public void extendBy(CompletionStage<?> step) {
    if (awaited.get() > 0) {
      awaitAlso(step);
    }
  }

  void onServiceStarted() {
    advancedNanos = nanoClock.getAsLong();
  }

  /**
   * Returns the condition under which an executor that starts now accepts tasks: all steps have
   * ended, or no service has started for {@link #MAX_STANDSTILL}.
   */
  public BooleanSupplier gateForTasks() {
    advancedNanos = nanoClock.getAsLong();
    return this::isOver;
  }

  private boolean isOver() {
    if (awaited.get() == 0 || nanoClock.getAsLong() - advancedNanos >= MAX_STANDSTILL.toNanos()) {
      over = true;
    }
    return over;
  }
}

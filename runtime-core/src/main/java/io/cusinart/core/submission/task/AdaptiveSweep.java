package io.cusinart.core.submission.task;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Tells an actor when to sweep frequently: only while there is work, so that an idle node costs
 * nothing. Thread-safe.
 *
 * <p>A thread that adds work calls {@link #requestFrequentSweeps} afterwards; the actor calls
 * {@link #maySlowDown} after each sweep. Each first writes its own variable and then reads the
 * other's, as in Dekker's algorithm, so at least one of them notices the other.
 */
public final class AdaptiveSweep {

  private final AtomicBoolean frequent = new AtomicBoolean(true);
  private volatile Runnable restart = () -> {};

  /** Creates an instance whose actor sweeps frequently at first. */
  public AdaptiveSweep() {}

  /**
   * Marks the actor as sweeping frequently. {@code restart} is called when it has slowed down and
   * must speed up again.
   */
  public void startFrequentSweeps(Runnable newRestart) {
    restart = newRestart;
    frequent.set(true);
  }

  /**
   * Requests frequent sweeps because there is work. Costs one volatile read while the actor sweeps
   * frequently.
   */
  public void requestFrequentSweeps() {
    if (!frequent.get() && frequent.compareAndSet(false, true)) {
      restart.run();
    }
  }

  /**
   * Returns whether the actor may sweep less often until {@code restart} is called. Must be called
   * only by the actor.
   */
  public boolean maySlowDown(BooleanSupplier idle) {
    if (!idle.getAsBoolean()) {
      return false;
    }
    frequent.set(false);
    return idle.getAsBoolean() || !frequent.compareAndSet(false, true);
  }
}

package io.cusinart.childjvms.isolation;

import io.cusinart.core.execution.isolation.ChildJvms;
import java.util.concurrent.locks.LockSupport;

/**
 * Tells the thread that has created it when a child will start no further element of its slice.
 *
 * <p>The child reads its own timer after it has written a result, and that timer has started before
 * this one. So once the time is over here, and all that the child has written until then was read,
 * only the element behind the last result can still run.
 */
final class SliceTimer {
  private enum Phase {
    NEW,
    RUNNING,
    DRAINING,
    EXPIRED,
    TAKEN
  }

  private final Thread owner = Thread.currentThread();
  private volatile Phase phase = Phase.NEW;
  private volatile long endNanos;

  /** Starts the timer, unless it was started before. Called by the link's reader. */
  void start() {
    if (phase == Phase.NEW) {
      endNanos = System.nanoTime() + ChildJvms.Slice.DURATION.toNanos();
      enter(Phase.RUNNING);
    }
  }

  private void enter(Phase next) {
    phase = next;
    LockSupport.unpark(owner);
  }

  /** Returns true once, after the timer has expired. */
  boolean takeExpiry() {
    boolean expired = phase == Phase.EXPIRED;
    if (expired) {
      phase = Phase.TAKEN;
    }
    return expired;
  }

  /** Parks the owner until the timer may have expired, or something else unparks it. */
  void park(ChildLink link) {
    if (phase != Phase.RUNNING) {
      LockSupport.park(this);
    } else if (System.nanoTime() - endNanos < 0) {
      LockSupport.parkNanos(this, endNanos - System.nanoTime());
    } else {
      phase = Phase.DRAINING;
      var _ = link.whenDrained().thenRun(() -> enter(Phase.EXPIRED));
    }
  }
}

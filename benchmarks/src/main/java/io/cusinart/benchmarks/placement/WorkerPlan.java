package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;

import java.util.List;

/**
 * A simulated worker, with its link and the faults that it will have. Immutable.
 *
 * @param delayNanos the time that a message takes in one direction, without jitter
 * @param nanosPerByte the time for which a byte of an input occupies the link
 * @param coldNanos the additional time of each computation's first run
 */
record WorkerPlan(
    int threads, long delayNanos, long nanosPerByte, long coldNanos, List<Fault> faults) {

  static final long FOREVER = Long.MAX_VALUE / 2;
  static final int SLOWDOWN = 4;

  /** The kinds of faults. */
  enum Kind {
    /** Computing tasks take four times as long. */
    SLOW,
    /** Every task throws at once. */
    BROKEN,
    /** Every task that starts parks until it is cancelled. */
    HANGING,
    /** All messages are lost, and nobody suspects the worker. */
    LOSSY,
    /** All messages are delayed until the fault ends, and the worker is suspected. */
    CUT_OFF,
    /** The process is killed, or has not joined yet. A new one starts when the fault ends. */
    DEAD,
    /** The process drains and leaves. A new one starts when the fault ends. */
    DRAINED,
    /** A supervised process is killed. A new one starts when the fault ends. */
    KILLED,
    /** Every task crashes the process at once, and a supervisor starts it again. */
    CRASHING
  }

  /** A fault that lasts from one time to another. */
  record Fault(Kind kind, long fromNanos, long untilNanos) {}

  /** Returns a worker in the same network as its submitters. */
  static WorkerPlan near(int threads, Fault... faults) {
    return new WorkerPlan(threads, MILLI / 2, 0, 0, List.of(faults));
  }

  boolean has(Kind kind, long nanos) {
    return endOf(kind, nanos) > nanos;
  }

  /** Returns the end of the fault that the worker has at a time, or that time if it has none. */
  long endOf(Kind kind, long nanos) {
    for (Fault fault : faults) {
      if (fault.kind() == kind && fault.fromNanos() <= nanos && nanos < fault.untilNanos()) {
        return fault.untilNanos();
      }
    }
    return nanos;
  }
}

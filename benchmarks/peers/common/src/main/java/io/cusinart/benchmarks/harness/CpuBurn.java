package io.cusinart.benchmarks.harness;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * Uses a given CPU time. Measured in CPU time, not in iterations, so that the cost does not depend
 * on the load of the machine. Only for platform threads. Stateless; thread-safe.
 */
public final class CpuBurn {

  /**
   * Iterations between two readings of the clock, about 20 µs, so that reading it takes little of
   * the time.
   */
  private static final int ROUNDS = 8_000;

  /** Iterations of about 1 µs. */
  private static final int SHORT_ROUNDS = 400;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private CpuBurn() {}

  /** Uses at least this many nanoseconds of CPU time, and returns the time actually used. */
  public static long burn(long lengthNanos, int seed) {
    return burn(lengthNanos, seed, ROUNDS);
  }

  /** Like {@link #burn(long, int)}, but precise enough for tasks of some microseconds. */
  static long burnPrecisely(long lengthNanos) {
    return burn(lengthNanos, 1, SHORT_ROUNDS);
  }

  private static long burn(long lengthNanos, int seed, int rounds) {
    long fromNanos = THREADS.getCurrentThreadCpuTime();
    if (fromNanos < 0) {
      // Virtual threads have no CPU time, so the loop below would never end.
      throw new IllegalStateException("no CPU time of " + Thread.currentThread());
    }
    long x = seed | 1L;
    long passed = 0;
    // Uses the result, so that the compiler cannot remove the computation.
    while (passed < lengthNanos || x == 0) {
      x = mixed(x, rounds);
      passed = THREADS.getCurrentThreadCpuTime() - fromNanos;
    }
    return passed;
  }

  /** Marsaglia's xorshift generator, which never returns zero. */
  private static long mixed(long seed, int rounds) {
    long x = seed;
    for (int i = 0; i < rounds; i++) {
      x ^= x << 13;
      x ^= x >>> 7;
      x ^= x << 17;
    }
    return x;
  }
}

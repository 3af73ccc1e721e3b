package io.cusinart.benchmarks.harness;

import java.util.Arrays;

/**
 * The executed bytecodes of each instrumented method. The boot class loader loads this class, so
 * that the JDK's classes can call it. Updates are not atomic, which loses hardly any in a JVM that
 * runs on one processor.
 */
public final class BytecodeCounters {

  /** The number of counters. */
  public static final int MAX_METHODS = 1 << 18;

  private static final long[] TOTALS = new long[MAX_METHODS];

  private BytecodeCounters() {}

  /** Counts one execution of a basic block. */
  public static void add(int method, int bytecodes) {
    TOTALS[method] += bytecodes;
  }

  /** Returns a copy of the first counters. */
  public static long[] snapshot(int methods) {
    return Arrays.copyOf(TOTALS, methods);
  }
}

package io.cusinart.core;

/** Sizes for tests that declare memory. Earlier tests leave different amounts of heap in use. */
public final class FreeHeap {

  private FreeHeap() {}

  /** Returns a number of bytes that fits into the heap once, but not twice. Collects garbage. */
  public static long fitsOnlyOnce() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    long used = runtime.totalMemory() - runtime.freeMemory();
    return (runtime.maxMemory() - used) * 6 / 10;
  }
}

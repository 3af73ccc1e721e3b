package io.cusinart.core;

/** Sizes for tests that declare memory. Earlier tests leave different amounts of heap in use. */
public final class FreeHeap {

  private FreeHeap() {}

  /** Returns a number of bytes that fits into the heap once, but not twice. Collects garbage. */
  public static long fitsOnlyOnce() {
    return measure() * 6 / 10;
  }

  /**
   * Returns half of the heap's limit, or most of the free heap if that is less. Half does not fit
   * twice even if earlier tests release memory later, but it may leave too little room to start a
   * node. Collects garbage.
   */
  public static long halfOfTheLimit() {
    return Math.min(Runtime.getRuntime().maxMemory() / 2, measure() * 9 / 10);
  }

  private static long measure() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    long used = runtime.totalMemory() - runtime.freeMemory();
    return runtime.maxMemory() - used;
  }
}

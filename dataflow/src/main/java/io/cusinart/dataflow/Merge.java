package io.cusinart.dataflow;

/**
 * The rules for a stage between the mappers and the reducers of a shuffle. Each mapper then stores
 * one part, and each <i>merger</i> divides the parts of consecutive mappers among the reducers. The
 * number of parts thus follows the data, at the cost of one more pass over it (Zhang et al.,
 * "Riffle: Optimized Shuffle Service for Large-Scale Data Analytics", 2018). Immutable.
 *
 * @param mappers the tasks of all sides
 * @param wanted the reducers that the shuffle would have without a limit of parts
 */
record Merge(int mappers, int wanted) {

  /** The size of data that has not been measured. */
  static final double UNKNOWN_BYTES = Double.POSITIVE_INFINITY;

  /** The limit of parts leaves this many mergers as many reducers. */
  private static final int MAX_MERGERS = 500;

  private static final int BYTES_PER_MERGER = 1 << 20;

  /** Below this size, a part costs more than another pass over its elements. */
  private static final int MIN_PART_BYTES = 32;

  /** No entry is smaller. Each may take long after the shuffle, so each may need a thread. */
  private static final int MIN_ENTRY_BYTES = 4;

  /** Tests whether mergers give at least twice the reducers, however large the data is. */
  boolean doublesReducers() {
    return reducersAfter(MAX_MERGERS) >= 2 * reducersAfter(mappers);
  }

  /** Tests whether the parts of this much data would be nearly empty without mergers. */
  boolean savesParts(double bytes) {
    return bytes < (double) MIN_PART_BYTES * mappers * reducersAfter(mappers);
  }

  /** Returns the number of mergers for one side, whose mappers have stored these bytes. */
  int mergersOf(int sideMappers, double bytes) {
    int most = Math.clamp((long) MAX_MERGERS * sideMappers / mappers, 1, sideMappers);
    return mergersFor(bytes, most);
  }

  /** Returns the number of mergers for data of this size, up to a limit. */
  static int mergersFor(double bytes, int most) {
    return (int) Math.clamp(Math.ceil(bytes / BYTES_PER_MERGER), 1, most);
  }

  /** Returns the number of reducers, given the mergers and the bytes of all sides. */
  int reducersOf(int mergers, double bytes) {
    double entries = Math.max(Planner.FEW_TASKS, bytes / MIN_ENTRY_BYTES);
    return (int) Math.min(reducersAfter(mergers), entries);
  }

  private int reducersAfter(int tasks) {
    return Math.min(wanted, Shuffle.maxReducersAfter(tasks));
  }
}

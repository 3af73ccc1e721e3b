package io.cusinart.core.submission.placement;

import java.util.random.RandomGenerator;

/**
 * The clock, the random numbers and the threads of a submitter. A simulation replaces them, so that
 * a seed determines a whole run. Thread-safe unless a single thread runs the submitter.
 */
public interface SubmitterEnvironment {

  /** Returns the time of a monotonic clock. */
  long nanoTime();

  /** Returns the milliseconds since 1970. */
  long currentTimeMillis();

  /** Returns a generator for the calling thread. */
  RandomGenerator random();

  /** Starts a thread that completes tasks. */
  void startThread(Runnable action);

  /** Returns the size of the heap in which the pending tasks are kept. */
  default long maxHeapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** Returns false if the workers are not real, so that warnings about them would mislead. */
  default boolean logsWarnings() {
    return true;
  }
}

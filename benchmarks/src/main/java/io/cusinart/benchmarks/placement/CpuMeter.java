package io.cusinart.benchmarks.placement;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/** Adds up the CPU time that the simulation's thread spends in submitters. Not thread-safe. */
final class CpuMeter {

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private boolean enabled;
  private boolean running;
  private long nanos;

  /** Begins to measure, which costs two system calls for each action. */
  void enable() {
    enabled = true;
  }

  /** Runs an action of a submitter. An action within another one is counted once. */
  void run(Runnable action) {
    if (!enabled || running) {
      action.run();
      return;
    }
    running = true;
    long before = THREADS.getCurrentThreadCpuTime();
    action.run();
    nanos += THREADS.getCurrentThreadCpuTime() - before;
    running = false;
  }

  long nanos() {
    return nanos;
  }
}

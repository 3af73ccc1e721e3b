package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.List;

/** The rate and the CPU time of a load that runs in turns of equal length. Not thread-safe. */
final class LoadTotals {

  private final List<Long> pids;
  private int turns;
  private double sumOfRates;
  private long tasks;
  private long cpuNanos;
  private long sumOfResults;

  LoadTotals(List<Long> pids) {
    this.pids = pids;
  }

  /** Runs and measures one turn. Blocks. */
  void run(ClosedLoop<?> loop, Duration length) throws Exception {
    CpuReading before = CpuReading.of(pids);
    sumOfRates += loop.run(length);
    cpuNanos += CpuReading.of(pids).since(before).toNanos();
    tasks += loop.completed();
    sumOfResults += loop.sum();
    turns++;
  }

  double perSecond() {
    return sumOfRates / turns;
  }

  /** Returns the CPU time of all processes for one task. */
  double cpuMicros() {
    return cpuNanos / 1e3 / Math.max(1, tasks);
  }

  /** Returns the overhead for tasks whose result is their own CPU time in nanoseconds. */
  double cpuMicrosOutsideTasks() {
    return (cpuNanos - sumOfResults) / 1e3 / Math.max(1, tasks);
  }
}

package io.cusinart.benchmarks.harness;

import java.util.List;
import java.util.stream.Stream;

/**
 * Measures elapsed time, and the CPU time of the system that a driver belongs to. These are the
 * driver, the process in {@link DataflowDriver#CLUSTER_PID}, and their descendants. Immutable.
 */
record SystemStopwatch(List<Long> pids, CpuReading cpuAtStart, long startNanos) {

  static SystemStopwatch start() {
    Stream<ProcessHandle> cluster =
        Stream.ofNullable(Long.getLong(DataflowDriver.CLUSTER_PID))
            .map(pid -> ProcessHandle.of(pid).orElseThrow());
    List<Long> pids =
        Stream.concat(Stream.of(ProcessHandle.current()), cluster)
            .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
            .map(ProcessHandle::pid)
            .toList();
    return new SystemStopwatch(pids, CpuReading.of(pids), System.nanoTime());
  }

  double seconds() {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /** Fails if a process has ended, so that no figure hides the restart of a worker. */
  double cpuSeconds() {
    return CpuReading.of(pids).since(cpuAtStart).toMillis() / 1e3;
  }
}

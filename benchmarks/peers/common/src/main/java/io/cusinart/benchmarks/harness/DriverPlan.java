package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The parameters of a driver. Immutable.
 *
 * @param length duration of a measurement; bulk takes twice, idle four times as long
 * @param forkedMillis when the first process was started, in milliseconds since 1970
 * @param victim the index of the member to kill, from 0
 * @param pids the process ids of the members
 */
record DriverPlan(Duration length, long forkedMillis, int victim, List<Long> pids) {

  /** Makes a defensive copy of the list. */
  DriverPlan {
    pids = List.copyOf(pids);
  }

  /** Returns the process ids of the members and of this driver. */
  List<Long> allPids() {
    return Stream.concat(pids.stream(), Stream.of(ProcessHandle.current().pid())).toList();
  }

  Duration idle() {
    return length.multipliedBy(4);
  }

  /** Returns the time for which the members are left alone before their idle load is measured. */
  Duration rest() {
    return length.multipliedBy(12);
  }

  /** Returns the duration of each half of the first load. */
  Duration firstLoad() {
    return length.multipliedBy(2);
  }

  Duration bulk() {
    return length.multipliedBy(2);
  }

  Duration warmup() {
    return BenchmarkSuite.warmup(length);
  }

  /** Returns the duration of the load before each measurement. */
  Duration settle() {
    return length.dividedBy(3);
  }

  double seconds(Duration time) {
    return time.toNanos() / 1e9;
  }
}

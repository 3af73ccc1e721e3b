package io.cusinart.benchmarks.harness;

import java.util.EnumSet;
import java.util.Set;

/** A group of measurements with a table of its own. */
public enum BenchmarkSuite {
  /** Tasks that run on other members. */
  TASKS(Metric.FORMED, Metric.KILL_DUPLICATES),
  /** Replicated counters. */
  STATE(Metric.HERE_1, Metric.MAJORITY_64),
  /** Whole jobs of many tasks. */
  JOBS(Metric.JOB_EQUAL, Metric.JOB_KILL),
  /** The overhead for tasks of several lengths. */
  GRANULARITY(Metric.SINGLE_10US, Metric.ALL_METG);

  private final Metric first;
  private final Metric last;

  BenchmarkSuite(Metric first, Metric last) {
    this.first = first;
    this.last = last;
  }

  /** Returns the metrics of the suite, in order. */
  public Set<Metric> metrics() {
    return EnumSet.range(first, last);
  }
}

package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/** A group of measurements with a table of its own. */
public enum BenchmarkSuite {
  /** Tasks that run on other members. */
  TASKS(Metric.FORMED, Metric.KILL_DUPLICATES),
  /** The cost of a no-op in new and in warm JVMs. */
  TASK_COST(Metric.COST_FIRST_CPU, Metric.COST_COMPILING),
  /** A member's writes to replicated counters and to a map. */
  STATE(Metric.HERE_1, Metric.PUT_64),
  /** A thin client's calls to a counter and a map. */
  STATE_CLIENTS(Metric.COLD_INCREMENT_1, Metric.WARM_GET_64),
  /** The costs of replicated state as it grows and ages. */
  STATE_GROWTH(Metric.GROWTH_ADD_CPU, Metric.GROWTH_MEMORY),
  /** Whole jobs of many tasks. */
  JOBS(Metric.JOB_EQUAL, Metric.JOB_KILL),
  /** The overhead for tasks of several lengths. */
  GRANULARITY(Metric.SINGLE_10US, Metric.ALL_METG);

  /** On two cores, the JIT compilers of four JVMs are busy for more than a minute of load. */
  private static final Duration MAX_WARMUP = Duration.ofSeconds(90);

  private static final int WARMUP_LENGTHS = 20;

  private final Metric first;
  private final Metric last;

  BenchmarkSuite(Metric first, Metric last) {
    this.first = first;
    this.last = last;
  }

  /** Returns the warm-up of the suites that run tasks for measurements of this length. */
  public static Duration warmup(Duration length) {
    Duration scaled = length.multipliedBy(WARMUP_LENGTHS);
    return scaled.compareTo(MAX_WARMUP) < 0 ? scaled : MAX_WARMUP;
  }

  /** Returns the metrics of the suite, in order. */
  public Set<Metric> metrics() {
    return EnumSet.range(first, last);
  }
}

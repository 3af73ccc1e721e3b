package io.cusinart.benchmarks.measure;

/** A row of the results: a measured quantity with its unit. */
public enum Row {
  /** Median latency of a no-op task; the caller waits for each. */
  ONE_P50("no-op, one at a time: p50", "µs"),
  /** 99th percentile of the latency of a no-op task; the caller waits for each. */
  ONE_P99("no-op, one at a time: p99", "µs"),
  /** Throughput of no-op tasks with 64 in flight. */
  RATE_64("no-ops, 64 in flight", "1/s"),
  /** Throughput of no-op tasks with 1,024 in flight. */
  RATE_1024("no-ops, 1,024 in flight", "1/s"),
  /** CPU time of all processes for each of these tasks. */
  CPU_1024("  CPU of all processes, each", "µs"),
  /** Throughput of no-op tasks submitted by {@code map}. */
  MAP_RATE("map of no-ops", "1/s"),
  /** CPU time of all processes for each of these tasks. */
  MAP_CPU("  CPU of all processes, each", "µs"),
  /** Throughput of arguments and results together, in 10^6 bytes. */
  BIG_RATE("round trips of 1 MiB, 4 in flight", "MB/s"),
  /** CPU use of all processes without load, relative to one core. */
  IDLE_CPU("nothing in flight: CPU of all processes", "%"),
  /** CPU time outside task bodies, relative to that of the bodies. */
  OVERHEAD("tasks of 1 ms, 64 in flight: other CPU", "%"),
  /** That overhead, less the CPU use of all processes without load. */
  OVERHEAD_BESIDE_IDLE("  the same, minus idle CPU", "%"),
  /** Median latency of a no-op task on the node that submits it. */
  LOCAL_P50("run locally, one at a time: p50", "µs"),
  /** Throughput of no-op tasks with 1,024 in flight, on the node that submits them. */
  LOCAL_RATE("run locally, 1,024 in flight", "1/s"),
  /** CPU time of the process for each of these tasks. */
  LOCAL_CPU("  CPU of the process, each", "µs"),
  /**
   * Median time from a kill to the result of a task that moved to another worker; the median of all
   * kills.
   */
  KILL_MEDIAN("kill -9: median moved task, median", "ms"),
  /** Like {@link #KILL_MEDIAN}, but the maximum of all kills. */
  KILL_MEDIAN_MAX("kill -9: median moved task, worst", "ms"),
  /** Time from a kill until the last moved task has its result; the median of all kills. */
  KILL_LAST("kill -9: last moved task, median", "ms"),
  /** Like {@link #KILL_LAST}, but the maximum of all kills. */
  KILL_LAST_MAX("kill -9: last moved task, worst", "ms"),
  /** Median number of tasks that a kill moved to other workers. */
  KILL_MOVED("kill -9: tasks moved, each kill", "tasks"),
  /** Tasks without a result; must be 0. */
  KILL_LOST("kill -9: tasks lost, all kills", "tasks");

  private final String title;
  private final String unit;

  Row(String title, String unit) {
    this.title = title;
    this.unit = unit;
  }

  /** Returns the heading of the row. */
  public String title() {
    return title;
  }

  /** Returns the unit of the figures. */
  public String unit() {
    return unit;
  }
}

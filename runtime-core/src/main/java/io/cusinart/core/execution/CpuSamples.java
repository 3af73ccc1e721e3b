package io.cusinart.core.execution;

import java.util.HashMap;
import java.util.Map;

/** Successive readings of the CPU time of threads or processes. Pure; not thread-safe. */
final class CpuSamples {

  /** Less than the elapsed time divided by this number counts as no use of a processor. */
  private static final int IDLE_RATIO = 20;

  private Map<Long, Long> previous = Map.of();
  private Map<Long, Long> current = new HashMap<>();
  private long startedNanos;
  private long intervalNanos;

  /** Starts a round of readings, and forgets whatever the last round has not read. */
  void startRound(long nowNanos) {
    previous = current;
    current = new HashMap<>();
    intervalNanos = nowNanos - startedNanos;
    startedNanos = nowNanos;
  }

  /**
   * Records a total, and tests if it shows real work since the last round. A new id starts at 0.
   */
  boolean hasAdvanced(long id, long cpuNanos) {
    current.put(id, cpuNanos);
    return cpuNanos - previous.getOrDefault(id, 0L) > intervalNanos / IDLE_RATIO;
  }
}

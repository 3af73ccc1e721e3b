package io.cusinart.sharding.replication;

/**
 * Limits the share of time that a node spends on the quick steps after a change. Each step sends
 * the node's state to other workers, so steps at a fixed rate would take most of a busy processor
 * from the replicas while shards move. Pure; not thread-safe.
 */
final class StepPacer {

  /** Ratio of the pause after a step to the time that a step takes. */
  static final int PAUSE_FACTOR = 10;

  private long previousNanos;
  private long pauseNanos;
  private long endedNanos;

  /** Notes a step. A single slow one causes no pause, because it may only have loaded classes. */
  void onStep(long beganNanos, long nowNanos) {
    long tookNanos = nowNanos - beganNanos;
    pauseNanos = PAUSE_FACTOR * Math.min(tookNanos, previousNanos);
    previousNanos = tookNanos;
    endedNanos = nowNanos;
  }

  /** Returns whether the pause after the last step is over. */
  boolean mayStep(long nowNanos) {
    return pauseNanos == 0 || nowNanos - endedNanos >= pauseNanos;
  }
}

package io.cusinart.core.execution;

/** Decides how many slots the cpu pool has while bodies are parked. Pure; not thread-safe. */
final class PoolGrowth {

  private static final long STALL_NANOS = 10_000_000_000L;

  private long endedBodies = -1;
  private long stalledSinceNanos;

  /**
   * The bodies that hold slots.
   *
   * @param idle those that are parked and leave a processor idle
   * @param doubtful those that are parked while something presumably computes for them
   * @param ended the number of bodies that have ended so far
   */
  record Bodies(int running, int idle, int doubtful, long ended) {}

  /**
   * Returns the number of slots. Each idle body adds one, or two if none computes. Doubtful bodies
   * may really wait for a queued task, so they add one for each ten seconds in which no body ends,
   * up to the configured size.
   */
  int slotsFor(WorkerPool.Size size, Bodies bodies, long nowNanos) {
    if (bodies.ended() != endedBodies || bodies.doubtful() == 0) {
      endedBodies = bodies.ended();
      stalledSinceNanos = nowNanos;
    }
    int forIdle = bodies.idle() == bodies.running() ? 2 * bodies.idle() : bodies.idle();
    int forDoubtful =
        Math.clamp(
            (nowNanos - stalledSinceNanos) / STALL_NANOS,
            0,
            Math.min(bodies.doubtful(), size.threads()));
    return Math.min(size.maxThreads(), size.threads() + forIdle + forDoubtful);
  }
}

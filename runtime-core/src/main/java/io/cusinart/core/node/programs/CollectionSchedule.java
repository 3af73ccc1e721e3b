package io.cusinart.core.node.programs;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a worker that lacks file descriptors collects garbage, by which the JDK closes most
 * forgotten files and sockets. It does so at first, and again when tasks or programs have ended,
 * but only a few times, because each collection pauses the node. Pure; not thread-safe.
 */
final class CollectionSchedule {
  private static final long FIRST_PAUSE_NANOS = 1_000_000_000L;
  private static final int PAUSE_FACTOR = 4;

  private record Phase(boolean tasksRun, long unloadedBuilds) {}

  private @Nullable Phase previous;
  private @Nullable Phase collected;
  private long collectedNanos;
  private long pauseNanos;

  /** Returns whether to collect now. A change counts at the second call, when it has settled. */
  boolean isDue(boolean shortage, boolean tasksRun, long unloadedBuilds, long nowNanos) {
    var phase = new Phase(tasksRun, unloadedBuilds);
    boolean changed = phase.equals(previous) && !phase.equals(collected);
    previous = phase;
    if (!shortage) {
      collected = null;
      return false;
    }
    if (collected != null && (!changed || nowNanos - collectedNanos < pauseNanos)) {
      return false;
    }
    pauseNanos = collected == null ? FIRST_PAUSE_NANOS : PAUSE_FACTOR * pauseNanos;
    collected = phase;
    collectedNanos = nowNanos;
    return true;
  }
}

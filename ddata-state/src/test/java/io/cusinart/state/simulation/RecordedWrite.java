package io.cusinart.state.simulation;

import io.cusinart.api.state.Consistency;

/**
 * A put, increment or removal, which took effect between its start and end, if at all. Not
 * thread-safe.
 */
final class RecordedWrite {
  /** A time or duration in milliseconds that no scenario reaches. */
  static final long NEVER = Integer.MAX_VALUE;

  final int number;
  final WorkerRun run;
  final Consistency level;
  final boolean removal;
  final long start;
  final long timeToLive;
  long end = NEVER;

  /** The knowledge of a replica that has this write. Empty unless the call has succeeded. */
  final Knowledge effect = new Knowledge();

  /** Set if the call has promised that nothing was changed. */
  boolean refused;

  RecordedWrite(
      int number, WorkerRun run, Consistency level, boolean removal, long start, long timeToLive) {
    this.number = number;
    this.run = run;
    this.level = level;
    this.removal = removal;
    this.start = start;
    this.timeToLive = timeToLive;
  }

  boolean mayFollow(RecordedWrite other) {
    return !refused && end >= other.start;
  }

  boolean mayHaveExpired(long now) {
    return start + timeToLive <= now;
  }

  boolean mayBeLive(long now) {
    return !refused && !removal && end + timeToLive >= now;
  }

  @Override
  public String toString() {
    return "%s %s on %s at %s from %s to %s ms%s%s"
        .formatted(
            removal ? "removal" : "write",
            number,
            run,
            level,
            start,
            end,
            timeToLive == NEVER ? "" : ", for " + timeToLive + " ms",
            refused ? ", refused" : "");
  }
}

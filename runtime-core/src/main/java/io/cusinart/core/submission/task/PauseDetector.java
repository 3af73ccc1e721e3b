package io.cusinart.core.submission.task;

/**
 * Detects that a process has stood still, from a gap between ticks that are at most a second apart.
 * Thread-safe. It takes wall-clock times, because the monotonic clock stops while a machine sleeps.
 */
public final class PauseDetector {
  private static final long MIN_PAUSE_MILLIS = 3_000;
  private static final long AFTERMATH_MILLIS = 30_000;

  private long tickMillis;
  private long wokeMillis = Long.MIN_VALUE;

  /** Creates a detector that has seen no pause. */
  public PauseDetector(long nowMillis) {
    this.tickMillis = nowMillis;
  }

  /** Records that the process runs. */
  public synchronized void tick(long nowMillis) {
    if (nowMillis - tickMillis >= MIN_PAUSE_MILLIS) {
      wokeMillis = nowMillis;
    }
    tickMillis = nowMillis;
  }

  /** Returns whether a pause has ended recently, and later than {@code sinceMillis}. */
  public synchronized boolean pausedSince(long sinceMillis, long nowMillis) {
    tick(nowMillis);
    return wokeMillis > sinceMillis && nowMillis - wokeMillis < AFTERMATH_MILLIS;
  }
}

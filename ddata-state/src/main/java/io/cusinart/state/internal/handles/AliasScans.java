package io.cusinart.state.internal.handles;

import java.time.Duration;

/**
 * Decides when a client reads a collection again for its {@link AliasIndex}. New aliases appear
 * only while another build writes, so the pauses grow as long as none is found. Thread-safe.
 */
public final class AliasScans {
  /** The first scan ends after this number of pages without an alias. Later ones continue there. */
  private static final int FIRST_PAGES = 8;

  /** A pause is at least this multiple of the duration of the last scan. */
  private static final int PAUSE_FACTOR = 20;

  /** A pause is this share of the time since the last new alias, up to the maximum. */
  private static final int QUIET_DIVISOR = 10;

  private static final long MAX_QUIET_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private boolean started;
  private long quietSinceNanos;
  private long dueNanos;
  private int nextPart;

  public synchronized boolean isDue(long nowNanos) {
    return !started || nowNanos - dueNanos >= 0;
  }

  /** Returns the index of the bucket at which the next scan begins. */
  public synchronized int nextPart() {
    return nextPart;
  }

  /** Returns the number of pages after which a scan without a new alias ends. */
  public synchronized int pages() {
    return started ? 1 : FIRST_PAGES;
  }

  /**
   * Records a scan.
   *
   * @param repeat true if the next call must scan again
   */
  public synchronized void onScanned(long startNanos, long endNanos, int next, boolean repeat) {
    if (repeat || !started) {
      quietSinceNanos = endNanos;
      dueNanos = endNanos;
    } else {
      long quiet = Math.min((endNanos - quietSinceNanos) / QUIET_DIVISOR, MAX_QUIET_PAUSE_NANOS);
      dueNanos = endNanos + Math.max(quiet, PAUSE_FACTOR * (endNanos - startNanos));
    }
    started = true;
    nextPart = next;
  }
}

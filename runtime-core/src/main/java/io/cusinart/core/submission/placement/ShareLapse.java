package io.cusinart.core.submission.placement;

/**
 * Decides when a job's tasks may be waiting for others of the same job, which its fair share of the
 * threads keeps from starting. Stateless.
 */
public final class ShareLapse {

  private static final long MARGIN_NANOS = 2_000_000_000;

  private ShareLapse() {}

  /**
   * Returns whether a task should have ended by now.
   *
   * @param quietNanos the time for which tasks have run and none has ended
   */
  public static boolean isDue(long quietNanos, long predictedNanos) {
    return quietNanos - MARGIN_NANOS >= predictedNanos;
  }
}

package io.cusinart.core.submission.placement;

/** The evidence against a worker for one computation, from none to the strongest. */
public enum Standing {
  /** The worker has no more failures than bad inputs explain. */
  HEALTHY,
  /** Several attempts in a row were overdue, but none has thrown. */
  LATE,
  /** The latest attempts have thrown, but they are too few to avoid the worker. */
  DOUBTFUL,
  /** Several attempts in a row have thrown. A run of bad inputs could be the cause. */
  FAILING,
  /** Probes have failed too, while the inputs between them succeeded on other workers. */
  BROKEN;

  /**
   * Returns whether a worker with this standing is avoided.
   *
   * @param best the best standing among the eligible workers
   * @param retry true for a retry or a hedge, which may be the last chance of its task
   */
  public boolean isAvoided(Standing best, boolean retry) {
    return compareTo(best) > 0
        && (retry || this == BROKEN || (this != DOUBTFUL && best != DOUBTFUL));
  }
}

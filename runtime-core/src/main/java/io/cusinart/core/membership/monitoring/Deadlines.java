package io.cusinart.core.membership.monitoring;

import java.time.Duration;

/**
 * The times of the failure detector. Immutable.
 *
 * @param interval time between two heartbeats to a member
 * @param suspectAfter silence after which a member is reported, if other workers confirm it
 * @param overdueAfter silence after which the decision to remove a member may begin
 */
public record Deadlines(Duration interval, Duration suspectAfter, Duration overdueAfter) {
  /** Raises {@code overdueAfter} to {@code suspectAfter} if it is shorter. */
  public Deadlines {
    overdueAfter = overdueAfter.compareTo(suspectAfter) < 0 ? suspectAfter : overdueAfter;
  }

  /**
   * Returns the silence after which a removal is prepared. It is long enough that most pauses end
   * before it, and leaves time to collect the reports of all workers.
   */
  long escalateAfterNanos() {
    return (suspectAfter.toNanos() + overdueAfter.toNanos()) / 2;
  }
}

package io.cusinart.cli.options;

import java.time.Duration;

/** The time after which a supervisor kills a node that it has asked to stop. Pure. */
public final class StopDeadline {

  /** Time that a node needs to leave, in addition to its drain timeout. */
  private static final Duration LEAVE_MARGIN = Duration.ofSeconds(25);

  private StopDeadline() {}

  /** Returns the deadline for a node with this {@code execution.drain-timeout}. */
  public static Duration of(Duration drainTimeout) {
    return drainTimeout.plus(LEAVE_MARGIN);
  }
}

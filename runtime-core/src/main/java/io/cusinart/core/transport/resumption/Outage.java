package io.cusinart.core.transport.resumption;

import java.time.Duration;

/**
 * The stages of the time without a channel between two members, which can also send each other
 * actor messages.
 */
public enum Outage {

  /**
   * All messages wait for the channel. An actor message would overtake those that the session
   * keeps, and could be lost in the fault that has broken the channel.
   */
  BRIEF,

  /** Small messages are sent as actor messages, and large ones wait for the channel. */
  LASTING,

  /** Large messages stop waiting, and attempts that the executor lacks count as lost. */
  PERMANENT;

  /** Enough to open a broken channel again, with a few failed attempts. */
  private static final Duration LASTING_AFTER = Duration.ofSeconds(5);

  /** A channel that stays closed so long between living nodes is probably blocked. */
  private static final Duration PERMANENT_AFTER = Duration.ofSeconds(30);

  /** Returns the stage after this time without a channel. */
  public static Outage after(long nanos) {
    if (nanos < LASTING_AFTER.toNanos()) {
      return BRIEF;
    }
    return nanos < PERMANENT_AFTER.toNanos() ? LASTING : PERMANENT;
  }
}

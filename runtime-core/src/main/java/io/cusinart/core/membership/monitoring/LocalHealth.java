package io.cusinart.core.membership.monitoring;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures whether this node itself runs on time, from the delays of a periodic tick and of the
 * answers to its heartbeats. A node that is starved or was paused cannot tell its own slowness from
 * that of others, so its deadlines are multiplied. This is the local health multiplier of Dadgar,
 * Phillips and Currey, "Lifeguard: Local Health Awareness for More Accurate Failure Detection"
 * (DSN-W 2018). Not thread-safe.
 */
final class LocalHealth {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /** Limits the multiplier after a pause to 4, so that the node soon detects failures again. */
  private static final long MAX_TICK_PENALTY = 3 * SECOND;

  /** Limits the multiplier to 8, so that a starved node still leaves a minority in the end. */
  private static final long MAX_PENALTY = 7 * SECOND;

  /** The time within which two members must be late for the cause to be sought in this node. */
  private static final long LATE_WINDOW = 10 * SECOND;

  /**
   * Running on time for this many seconds, times the multiplier, makes up for one second of delay.
   * That is slow, because a node whose messages are stuck gets no late answers either.
   */
  private static final int RECOVERY = 2;

  /** The delay that a prompt answer makes up for. */
  private static final long PROMPT_CREDIT = SECOND / 4;

  private final long tickNanos;

  /** The sum of the recent delays. */
  private long penaltyNanos;

  /** The time for which this node has been running. */
  private long runningNanos;

  /** The time at which each member has last answered late, within {@link #LATE_WINDOW}. */
  private final Map<Long, Long> lateNanos = new HashMap<>();

  LocalHealth(Duration tick) {
    this.tickNanos = tick.toNanos();
  }

  /** Records a tick, and returns the part of the elapsed time in which this node was running. */
  long onTick(long elapsedNanos) {
    long toleratedNanos = 2 * tickNanos;
    long stepNanos = Math.min(elapsedNanos, toleratedNanos);
    runningNanos += stepNanos;
    if (elapsedNanos > toleratedNanos) {
      addPenalty(elapsedNanos - tickNanos, MAX_TICK_PENALTY);
    } else {
      penaltyNanos = Math.max(0, penaltyNanos - elapsedNanos / RECOVERY / multiplier());
    }
    return stepNanos;
  }

  /** Returns the time for which this node has been running, which no multiplier slows down. */
  long runningNanos() {
    return runningNanos;
  }

  /**
   * Records the answer to a heartbeat. The operating system prefers threads that do little, so the
   * ticks may be on time while messages wait. Late answers of several members show that; a
   * partition causes none while it lasts.
   *
   * @param askedNanos the {@link #runningNanos} of the first heartbeat that was not answered
   */
  void onAnswer(long member, long askedNanos) {
    long roundTripNanos = runningNanos - askedNanos;
    if (roundTripNanos > 2 * tickNanos) {
      lateNanos.values().removeIf(each -> runningNanos - each > LATE_WINDOW);
      lateNanos.put(member, runningNanos);
      if (lateNanos.size() > 1) {
        addPenalty(roundTripNanos, MAX_PENALTY);
      }
    } else if (roundTripNanos <= tickNanos) {
      penaltyNanos = Math.max(0, penaltyNanos - PROMPT_CREDIT);
    }
  }

  private void addPenalty(long nanos, long limitNanos) {
    penaltyNanos = Math.max(penaltyNanos, Math.min(limitNanos, penaltyNanos + nanos));
  }

  /** Returns the factor for deadlines and intervals, 1 to 8. */
  int multiplier() {
    return 1 + (int) ((penaltyNanos + SECOND / 2) / SECOND);
  }
}

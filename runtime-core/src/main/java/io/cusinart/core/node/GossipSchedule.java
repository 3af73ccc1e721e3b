package io.cusinart.core.node;

import java.time.Duration;

/**
 * Decides when a node gossips in addition to Pekko's own slow timers: from each change of the
 * membership until it has been stable for two seconds. Counts ticks and has no clock. Not
 * thread-safe.
 */
final class GossipSchedule {

  /** The interval of the ticks: a third of a round, and two ticks of the node's scheduler. */
  static final Duration TICK = Duration.ofMillis(60);

  static final int TICKS_PER_ROUND = 3;

  /** Covers the time in which this node sees a stable membership and others do not yet. */
  static final int STABLE_TICKS = 30;

  /** The action at a tick. */
  enum Step {
    /** Gossip, and let the leader act. */
    ROUND,
    /** Gossip only if a member is down, or most members have not seen the latest change. */
    SPEED_UP,
    /** Stop ticking until the next change. */
    STOP
  }

  private boolean ticking;
  private int phase;
  private int stableTicks;

  /** Records a change of the membership, and returns whether the ticks have to be started. */
  boolean onChange() {
    stableTicks = 0;
    if (ticking) {
      return false;
    }
    ticking = true;
    phase = 0;
    return true;
  }

  /**
   * Returns the step for a tick.
   *
   * @param stable whether all members are up and reachable, and have seen the latest change
   */
  Step onTick(boolean stable) {
    stableTicks = stable ? stableTicks + 1 : 0;
    if (stableTicks > STABLE_TICKS) {
      ticking = false;
      return Step.STOP;
    }
    Step step = phase == 0 ? Step.ROUND : Step.SPEED_UP;
    phase = (phase + 1) % TICKS_PER_ROUND;
    return step;
  }
}

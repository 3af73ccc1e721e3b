package io.cusinart.core.node;

import java.time.Duration;

/**
 * Decides when a node gossips in addition to Pekko's own slow timers: from each change of the
 * membership until it has been stable for two seconds. The ticks are slower in a large cluster,
 * where each round costs more, and on a node that falls behind. Counts ticks and has no clock. Not
 * thread-safe.
 *
 * <p>In a larger cluster a change goes to the leader, and from there to all members. This costs a
 * member one message and its reply, where gossip to random members costs it dozens, and connections
 * to all of them. Random gossip is the fallback if the membership makes no progress that way, but
 * not on a node that falls behind: there the cause is an overload, to which the new connections of
 * all members would add.
 */
final class GossipSchedule {

  /**
   * The shortest interval of the ticks: a third of a round, and two ticks of the node's scheduler.
   */
  static final Duration TICK = Duration.ofMillis(60);

  static final int TICKS_PER_ROUND = 3;

  /** Each further group of this many members lengthens the interval by {@link #TICK}. */
  private static final int MEMBERS_PER_STEP = 4;

  /** Limits a round in a large cluster to about a second, which is Pekko's default. */
  private static final int MAX_STEPS = 5;

  /** Covers the time in which this node sees a stable membership and others do not yet. */
  static final int STABLE_TICKS = 30;

  /** The unstable ticks without progress after which the leader is no longer relied on. */
  static final int STALLED_TICKS = 50;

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
  private int stalledTicks;
  private boolean large;
  private boolean behind;

  /** The interval of the ticks, as a multiple of {@link #TICK}. */
  private int pace = 1;

  /**
   * Adapts the interval of the ticks, and returns whether it has changed.
   *
   * @param slowdown how much slower than normal this node runs
   */
  boolean adapt(int members, int slowdown) {
    int before = pace;
    large = !isSmall(members);
    behind = slowdown > 1;
    pace = Math.clamp(Math.ceilDiv(members, MEMBERS_PER_STEP), 1, MAX_STEPS) * slowdown;
    return pace != before;
  }

  /** Tests if a cluster is so small that each change is sent to all members without a tick. */
  static boolean isSmall(int members) {
    return members <= MEMBERS_PER_STEP;
  }

  /** Records that a member was added or removed, or has a new status. */
  void onProgress() {
    stalledTicks = 0;
  }

  /** Returns whether changes are spread through the leader, and not by random gossip. */
  boolean usesLeader() {
    return large && stalledTicks < STALLED_TICKS;
  }

  /** Returns the interval of the ticks. */
  Duration interval() {
    return TICK.multipliedBy(pace);
  }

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
   * @param stable whether gossip has nothing to deliver, and the leader nothing to do
   */
  Step onTick(boolean stable) {
    stableTicks = stable ? stableTicks + pace : 0;
    stalledTicks = stable || behind ? 0 : Math.min(stalledTicks + 1, STALLED_TICKS);
    if (stableTicks > STABLE_TICKS) {
      ticking = false;
      return Step.STOP;
    }
    Step step = phase == 0 ? Step.ROUND : Step.SPEED_UP;
    phase = (phase + 1) % TICKS_PER_ROUND;
    return step;
  }
}

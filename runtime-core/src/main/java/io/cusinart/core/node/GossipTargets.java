package io.cusinart.core.node;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides to which members a node sends the membership directly. A member that has not confirmed it
 * gets it again, but not at each tick, because it is most likely slow. Not thread-safe.
 *
 * @param <A> the type of a member's address
 */
final class GossipTargets<A> {
  static final int RESEND_TICKS = 6;

  /** Limits the leader's burst in a very large cluster. */
  static final int MAX_PER_TICK = 32;

  private final Map<A, Integer> ticksLeft = new HashMap<>();

  /** Counts a tick, and returns those of the uninformed members that are due. */
  List<A> onTick(Collection<A> uninformed) {
    ticksLeft.replaceAll((_, left) -> left - 1);
    ticksLeft
        .entrySet()
        .removeIf(each -> each.getValue() <= 0 || !uninformed.contains(each.getKey()));
    var due = new ArrayList<A>();
    for (A each : uninformed) {
      if (due.size() < MAX_PER_TICK && ticksLeft.putIfAbsent(each, RESEND_TICKS) == null) {
        due.add(each);
      }
    }
    return due;
  }
}

package io.cusinart.sharding.replication;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tracks which members have kept up with the groups that this node leads. A node that has just
 * started stalls for seconds at a time if the processors are busy, so a shard in use must not
 * depend on it merely for balance. This extends the catch-up rule of Ongaro's thesis (4.2.1) from
 * one round to a period of time. Pure; not thread-safe.
 */
final class SteadyFollowers {

  /** Time for which a member must have followed without a gap. */
  static final Duration STEADY_TIME = Duration.ofSeconds(10);

  /** Time after which a member that replies is used anyway, so that overload is spread. */
  static final Duration MAX_WAIT = Duration.ofSeconds(60);

  /** A series of gaps, each less than {@link #STEADY_TIME} after the one before. */
  private record Gaps(long firstNanos, long lastNanos) {}

  private final Map<Long, Gaps> gaps = new HashMap<>();

  /** Notes the followers of one group, and those of them that reply now. */
  void observe(Set<Long> followers, Set<Long> replying, long nowNanos) {
    gaps.values().removeIf(each -> nowNanos - each.lastNanos() >= STEADY_TIME.toNanos());
    for (long member : followers) {
      if (!replying.contains(member)) {
        Gaps earlier = gaps.get(member);
        gaps.put(member, new Gaps(earlier == null ? nowNanos : earlier.firstNanos(), nowNanos));
      }
    }
  }

  /** Forgets the members that are away, whose wait begins when they return. */
  void retainAll(Set<Long> present) {
    gaps.keySet().retainAll(present);
  }

  /** Returns whether a shard in use may come to depend on a member. */
  boolean isSteady(long member, long nowNanos) {
    Gaps known = gaps.get(member);
    return known == null || nowNanos - known.firstNanos() >= MAX_WAIT.toNanos();
  }
}

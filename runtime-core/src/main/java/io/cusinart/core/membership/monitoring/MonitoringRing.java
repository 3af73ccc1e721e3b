package io.cusinart.core.membership.monitoring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The members in the order of their incarnations, which are random, as one member sees them. Each
 * member monitors its next few successors, so its work does not depend on the size of the cluster.
 * Immutable.
 */
public final class MonitoringRing {
  /** The number of workers that monitor each member. Five workers all monitor each other. */
  public static final int MONITORS = 4;

  private final List<RingMember> successors;
  private final boolean sparse;

  /** Creates the ring of the member {@code self}, which need not be among the members. */
  public MonitoringRing(long self, Collection<RingMember> members) {
    this.successors =
        members.stream()
            .filter(each -> each.incarnation() != self)
            .sorted(
                Comparator.comparing((RingMember each) -> each.incarnation() < self)
                    .thenComparingLong(RingMember::incarnation))
            .toList();
    this.sparse = members.stream().filter(RingMember::isUpWorker).count() > MONITORS + 1;
  }

  /** Returns whether there are too many workers for each to monitor all others. */
  public boolean isSparse() {
    return sparse;
  }

  /** Returns all other members, the nearest successor first. */
  public List<RingMember> successors() {
    return successors;
  }

  /**
   * Returns the successors up to and including the {@value #MONITORS}th worker that is up and
   * passes the test. Clients and other workers on the way are included but do not count, because
   * they cannot be relied on to monitor the members after them.
   */
  public List<RingMember> neighbors(Predicate<RingMember> reliable) {
    var neighbors = new ArrayList<RingMember>();
    int counted = 0;
    for (RingMember each : successors) {
      neighbors.add(each);
      if (each.isUpWorker() && reliable.test(each) && ++counted == MONITORS) {
        break;
      }
    }
    return List.copyOf(neighbors);
  }
}

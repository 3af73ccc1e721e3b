package io.cusinart.core.membership.monitoring;

import java.util.Set;

/**
 * The direct observations of one node, which a decision to remove members needs in addition to the
 * reports from gossip. Members are identified by their incarnations. Immutable.
 *
 * @param fullMesh whether every member monitors and reports all others; the reports are then
 *     sufficient, and the sets are not used
 * @param answering the members that have recently answered this node, and this node itself
 * @param unreachable the members that this node cannot reach
 * @param overdue the unreachable members that have been silent for long enough to be removed, or
 *     whose port refuses connections
 */
public record Evidence(
    boolean fullMesh, Set<Long> answering, Set<Long> unreachable, Set<Long> overdue) {
  /** The evidence of a node that leaves failure detection to Pekko. */
  public static final Evidence FULL_MESH = new Evidence(true, Set.of(), Set.of(), Set.of());

  /** The evidence of a node that has observed nothing yet. */
  public static final Evidence NONE = new Evidence(false, Set.of(), Set.of(), Set.of());

  /** Copies the sets. */
  public Evidence {
    answering = Set.copyOf(answering);
    unreachable = Set.copyOf(unreachable);
    overdue = Set.copyOf(overdue);
  }

  /** Returns whether this node's observations permit the removal of a member. */
  public boolean isOverdue(long incarnation) {
    return fullMesh || overdue.contains(incarnation);
  }
}

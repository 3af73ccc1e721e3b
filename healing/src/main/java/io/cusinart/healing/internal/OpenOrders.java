package io.cusinart.healing.internal;

import java.util.Set;

/**
 * The provisioned nodes that have never joined the cluster, and so hold no data. Immutable.
 *
 * @param nodes their names
 * @param joinedWorkers the number of workers that may hold data, including absent and removed ones
 */
public record OpenOrders(Set<String> nodes, int joinedWorkers) {

  /** The orders of a cluster in which any node may have been a member. */
  public static final OpenOrders UNKNOWN = new OpenOrders(Set.of(), Integer.MAX_VALUE);

  /** Copies the set. */
  public OpenOrders {
    nodes = Set.copyOf(nodes);
  }

  /** Tests if a node has never joined. */
  public boolean contains(String node) {
    return nodes.contains(node);
  }
}

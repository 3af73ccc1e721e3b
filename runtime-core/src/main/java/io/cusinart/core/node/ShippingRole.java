package io.cusinart.core.node;

import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeManager;

/**
 * The member role {@link MemberRoles#SHIPPING}, which tells a client that it may exchange the
 * ordinary classes of its build with the cluster. Thread-safe.
 */
final class ShippingRole {
  private final NodeManager nodes;
  private volatile boolean seen;

  /** Looks for the role among the known nodes, now and after each change. */
  ShippingRole(NodeManager nodes) {
    this.nodes = nodes;
    var _ = nodes.onChange(_ -> seen = seen || nodes.anyHasRole(MemberRoles.SHIPPING));
  }

  /**
   * Tests if a member has had the role. The answer stays true, because the results of a worker may
   * be decoded after it has left.
   */
  boolean wasSeen() {
    return seen;
  }

  /** Tests if the role was seen, and no worker is known to lack it. */
  boolean isOnAllWorkers() {
    return seen
        && nodes.snapshot().stream()
            .filter(each -> each.info().worker())
            .allMatch(each -> each.roles().contains(MemberRoles.SHIPPING));
  }
}

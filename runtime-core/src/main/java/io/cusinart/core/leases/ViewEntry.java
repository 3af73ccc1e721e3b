package io.cusinart.core.leases;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.ProtocolPolicy;
import java.util.Optional;
import java.util.Set;

/**
 * A node in the view of a worker. Immutable.
 *
 * @param leaseMillis the length of its lease if it is a thin client, otherwise 0
 * @param suspected whether the cluster reports it as unreachable, or its lease stream is silent
 */
record ViewEntry(NodeInfo node, Set<String> roles, long leaseMillis, boolean suspected) {
  ViewEntry {
    requireNonNull(node, "node");
    roles = Set.copyOf(roles);
  }

  long incarnation() {
    return node.incarnation();
  }

  Optional<ProtocolPolicy.Peer> asPeer() {
    return ProtocolPolicy.Peer.of(node, roles);
  }

  boolean grantsLeases() {
    return node.worker() && roles.contains(MemberRoles.LEASES);
  }
}

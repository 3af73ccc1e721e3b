package io.cusinart.core.membership.monitoring;

import io.cusinart.api.NodeInfo;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * A node as it has announced itself. Immutable.
 *
 * @param info the node in the state of its membership, regardless of suspicions and facts
 * @param roles its member roles
 * @param lease the length of its lease if it is a thin client
 */
public record KnownNode(NodeInfo info, Set<String> roles, Optional<Duration> lease) {
  /** Copies the roles. */
  public KnownNode {
    roles = Set.copyOf(roles);
  }
}

package io.cusinart.core.submission.scheduling;

import java.util.Set;

/**
 * The nodes that are excluded from a placement. Immutable.
 *
 * @param tried incarnations that were already tried; eligible again if there are no others
 * @param incompatible incarnations that lack a class of the task or have a different build of it;
 *     never eligible
 */
public record Exclusions(Set<Long> tried, Set<Long> incompatible) {

  /** Copies the sets. */
  public Exclusions {
    tried = Set.copyOf(tried);
    incompatible = Set.copyOf(incompatible);
  }

  boolean isEmpty() {
    return tried.isEmpty() && incompatible.isEmpty();
  }

  /** Returns whether no worker that is up is excluded, as after the loss of an attempt's node. */
  boolean sparesAll(ClusterView view) {
    return incompatible.isEmpty() && tried.stream().noneMatch(view::isUp);
  }
}

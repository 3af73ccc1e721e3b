package io.cusinart.core.node;

import io.cusinart.core.console.SharedSettings;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.membership.NodeManager;
import java.util.Collection;

/**
 * Applies the facts of the cluster to one incarnation, which is a member or a thin client.
 * Immutable.
 *
 * @param self the number of the incarnation
 */
record FactHandler(long self, NodeManager nodes, SubmissionPath path, SharedSettings settings) {

  /**
   * Applies new facts. May block. A fact that this node drains is ignored, because its worker pools
   * know their state better.
   */
  void applyFacts(Collection<Fact> facts) {
    for (Fact fact : facts) {
      if (fact instanceof Fact.OfNode node && node.draining() && node.incarnation() != self) {
        nodes.markDraining(node.incarnation());
      }
    }
    path.applyFacts(facts);
    settings.applyFacts(facts);
  }
}

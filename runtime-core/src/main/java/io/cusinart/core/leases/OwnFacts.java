package io.cusinart.core.leases;

import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.Facts;
import io.cusinart.core.membership.NodeManager;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The facts that a client has published and not yet received back. They are sent again to the next
 * worker that it follows, because the previous one may have failed. Not thread-safe.
 */
final class OwnFacts {
  /** Limit of unconfirmed facts; beyond it the oldest is not sent again. */
  private static final int MAX_UNCONFIRMED = 256;

  private final SequencedMap<String, Fact> unconfirmed = new LinkedHashMap<>();

  void add(Fact fact) {
    unconfirmed.putLast(fact.key(), fact);
    if (unconfirmed.size() > MAX_UNCONFIRMED) {
      unconfirmed.pollFirstEntry();
    }
  }

  /** Drops the facts that the cluster has. A setting is also confirmed by a later change. */
  void confirm(List<Fact> known) {
    for (Fact fact : known) {
      boolean older =
          fact instanceof Fact.SharedSetting theirs
              && unconfirmed.get(fact.key()) instanceof Fact.SharedSetting own
              && theirs.atMillis() < own.atMillis();
      if (!older) {
        unconfirmed.remove(fact.key());
      }
    }
  }

  /** Sends the unconfirmed facts, except those about nodes that have left. */
  void sendTo(ClientStream worker, NodeManager nodes) {
    unconfirmed
        .values()
        .removeIf(fact -> fact.about().filter(each -> nodes.nameOf(each).isEmpty()).isPresent());
    if (!unconfirmed.isEmpty()) {
      worker.send(Facts.of(unconfirmed.values()));
    }
  }
}

package io.cusinart.core.leases;

import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.Facts;
import io.cusinart.core.leases.LeaseMessage.Follow;
import io.cusinart.core.leases.LeaseMessage.View;
import io.cusinart.core.membership.NodeManager;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the worker whose views a client follows: one that it hears and that suspects the fewest
 * others, since a worker that suspects many is probably the one that is cut off. Not thread-safe.
 */
final class Following {
  private final NodeManager nodes;
  private final OwnFacts ownFacts = new OwnFacts();
  private @Nullable ClientStream followed;
  private boolean complete;

  Following(NodeManager nodes) {
    this.nodes = nodes;
  }

  /**
   * Follows another worker if the present one is late, or suspects more than another. Only the
   * views of the others can tell that the cluster suspects a late worker.
   */
  void choose(List<Grantor> workers) {
    Optional<Grantor> best =
        workers.stream()
            .filter(Grantor::isHeard)
            .min(
                Comparator.comparing(Grantor::isLate)
                    .thenComparingInt(Grantor::suspectedWorkers)
                    .thenComparing(each -> each.grantedStream().filter(this::follows).isEmpty()));
    best.flatMap(Grantor::grantedStream).filter(each -> !follows(each)).ifPresent(this::follow);
  }

  private void follow(ClientStream next) {
    if (followed != null) {
      followed.send(new Follow(false));
    }
    followed = next;
    complete = false;
    next.send(new Follow(true));
    ownFacts.sendTo(next, nodes);
  }

  boolean follows(ClientStream stream) {
    return stream.equals(followed);
  }

  /** Returns whether a view applies: changes do only after a complete view of the same worker. */
  boolean accepts(ClientStream stream, View view) {
    complete |= follows(stream) && view.complete();
    return follows(stream) && complete;
  }

  /** Returns whether the followed worker is heard and has sent a complete view. */
  boolean isCurrent() {
    return complete && followed != null && followed.grantor().filter(Grantor::isHeard).isPresent();
  }

  void publish(Fact fact) {
    ownFacts.add(fact);
    if (followed != null) {
      followed.send(Facts.of(List.of(fact)));
    }
  }

  void onFacts(List<Fact> known) {
    ownFacts.confirm(known);
  }
}

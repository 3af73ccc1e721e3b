package io.cusinart.core.leases;

import io.cusinart.api.NodeState;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.Facts;
import io.cusinart.core.leases.LeaseMessage.Follow;
import io.cusinart.core.leases.LeaseMessage.Renew;
import io.cusinart.core.leases.LeaseMessage.Renewed;
import io.cusinart.core.leases.LeaseMessage.View;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.membership.monitoring.KnownNode;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The view of one incarnation of a worker, and the clients that follow it. A follower gets the
 * facts and a complete view, and then the changes. Not thread-safe.
 */
final class ViewPublisher {
  /** Limit of the removed workers that a complete view names. */
  private static final int MAX_REMOVED = 1_000;

  /** The time for which changes are collected per follower, which limits the messages a second. */
  private static final long DELAY_MILLIS_PER_FOLLOWER = 5;

  private static final long MAX_DELAY_MILLIS = 1_000;

  /**
   * The incarnation whose view is published.
   *
   * @param publish publishes a fact to the cluster
   * @param leader supplies the address of the leader for membership changes
   */
  record Source(long incarnation, Consumer<Fact> publish, Supplier<String> leader) {
    static final Source NONE = new Source(0, _ -> {}, () -> "");
  }

  private final NodeManager nodes;
  private final Map<Long, LeaseLink> followers = new HashMap<>();

  /** The followers that have missed a change. They get a complete view when they are heard. */
  private final Set<Long> behind = new HashSet<>();

  private Source source = Source.NONE;
  private Map<Long, ViewEntry> published = Map.of();
  private RecentIncarnations removedWorkers = new RecentIncarnations(MAX_REMOVED);
  private Facts facts = Facts.of(List.of());
  private @Nullable View complete;
  private int suspectedWorkers;

  ViewPublisher(NodeManager nodes) {
    this.nodes = nodes;
  }

  /** Starts to publish the view of an incarnation, or of none. */
  void setSource(Source newSource) {
    source = newSource;
    followers.clear();
    behind.clear();
    published = Map.of();
    removedWorkers = new RecentIncarnations(MAX_REMOVED);
    complete = null;
  }

  /** Returns this worker; empty while it is not a member. */
  Optional<ViewEntry> self() {
    return Optional.ofNullable(published.get(source.incarnation()));
  }

  /** Returns the other workers that grant leases. */
  List<PeerId> otherGrantors() {
    return published.values().stream()
        .filter(each -> each.grantsLeases() && each.incarnation() != source.incarnation())
        .filter(each -> each.node().state() != NodeState.JOINING)
        .map(each -> PeerId.of(each.node()))
        .toList();
  }

  /** Returns the time that should pass between a change and the call of {@link #publishChanges}. */
  Duration delay() {
    return Duration.ofMillis(
        Math.min(MAX_DELAY_MILLIS, DELAY_MILLIS_PER_FOLLOWER * followers.size()));
  }

  /**
   * Reads the nodes and sends the changes to the followers. If this worker has left, it publishes
   * no more, because its registry then drops all nodes.
   */
  void publishChanges() {
    Map<Long, ViewEntry> now = readNodes();
    if (!now.containsKey(source.incarnation())) {
      setSource(Source.NONE);
      return;
    }
    Map<Long, ViewEntry> before = published;
    published = now;
    suspectedWorkers =
        (int)
            nodes.nodes().stream()
                .filter(each -> each.worker() && each.state() == NodeState.SUSPECTED)
                .count();
    List<ViewEntry> changed =
        now.values().stream().filter(each -> !each.equals(before.get(each.incarnation()))).toList();
    List<ViewEntry> removed =
        before.values().stream().filter(each -> !now.containsKey(each.incarnation())).toList();
    removed.stream()
        .filter(each -> each.node().worker())
        .forEach(each -> removedWorkers.add(each.incarnation()));
    if (!changed.isEmpty() || !removed.isEmpty()) {
      complete = null;
      List<Long> incarnations = removed.stream().map(ViewEntry::incarnation).toList();
      sendToFollowers(new View(false, changed, incarnations, source.leader().get()));
    }
  }

  /** A node that is down counts as removed, because it cannot return. */
  private Map<Long, ViewEntry> readNodes() {
    Set<Long> suspected = nodes.suspectedFor(Set.of(Suspicion.UNREACHABLE, Suspicion.LEASE));
    var entries = new HashMap<Long, ViewEntry>();
    for (KnownNode each : nodes.snapshot()) {
      long incarnation = each.info().incarnation();
      if (each.info().state() != NodeState.DOWN) {
        long leaseMillis = each.lease().map(Duration::toMillis).orElse(0L);
        entries.put(
            incarnation,
            new ViewEntry(each.info(), each.roles(), leaseMillis, suspected.contains(incarnation)));
      }
    }
    return entries;
  }

  /** Sets all facts of the cluster, and sends them to the followers. */
  void setFacts(Collection<Fact> all) {
    facts = Facts.of(all);
    sendToFollowers(facts);
  }

  private void sendToFollowers(LeaseMessage message) {
    followers.forEach((client, link) -> {
      if (!behind.contains(client) && !link.send(message)) {
        behind.add(client);
      }
    });
  }

  /** Handles a message of a client that holds a lease. */
  void onMessage(long client, LeaseLink link, LeaseMessage message) {
    switch (message) {
      case Renew _ -> link.send(new Renewed(suspectedWorkers, source.leader().get()));
      case Follow(boolean wanted) when wanted -> {
        followers.put(client, link);
        behind.add(client);
      }
      case Follow _ -> unfollow(client);
      case Facts own -> {
        // The facts of a node are published by that node only.
        own.classes().forEach(source.publish());
        own.settings().forEach(source.publish());
      }
      default -> {}
    }
    if (behind.contains(client) && link.send(facts) && link.send(completeView())) {
      behind.remove(client);
    }
  }

  /** Returns the same object until the next change, so that it is encoded once. */
  private View completeView() {
    if (complete == null) {
      complete =
          new View(
              true,
              List.copyOf(published.values()),
              removedWorkers.toList(),
              source.leader().get());
    }
    return complete;
  }

  /** Sends no changes to a silent follower, where they would only fill its queue. */
  void pause(long client) {
    if (followers.containsKey(client)) {
      behind.add(client);
    }
  }

  void unfollow(long client) {
    followers.remove(client);
    behind.remove(client);
  }
}

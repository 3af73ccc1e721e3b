package io.cusinart.core.leases;

import io.cusinart.core.leases.LeaseMessage.View;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster as a thin client knows it from the views of workers, which it writes to its {@link
 * NodeManager}. Not thread-safe.
 *
 * <p>A view may be stale, so a worker that it lacks is not gone. It is gone if a view names it as
 * removed, if it says so itself, or if it stays both absent and silent.
 */
final class ClientView {
  /** The time after which a worker that is neither in the view nor heard is forgotten. */
  static final Duration ABSENCE = Duration.ofSeconds(30);

  /** Limit of removed workers that are remembered, so that no stale view brings them back. */
  private static final int MAX_REMOVED = 10_000;

  private final long self;
  private final NodeManager nodes;
  private final RunningClock clock;
  private final Interruptions interruptions;
  private final Map<Long, Grantor> workers = new LinkedHashMap<>();
  private final Set<Long> clients = new HashSet<>();
  private final RecentIncarnations removed = new RecentIncarnations(MAX_REMOVED);

  ClientView(long self, NodeManager nodes, RunningClock clock) {
    this.self = self;
    this.nodes = nodes;
    this.clock = clock;
    this.interruptions = new Interruptions(clock);
  }

  List<Grantor> workers() {
    return List.copyOf(workers.values());
  }

  /** Returns the worker that has described itself by this entry; empty if it was removed. */
  Optional<Grantor> introduce(ViewEntry entry) {
    return removed.contains(entry.incarnation())
        ? Optional.empty()
        : Optional.of(workers.computeIfAbsent(entry.incarnation(), _ -> new Grantor(entry, clock)));
  }

  /**
   * Returns whether a complete view names none of the workers of earlier views, and none of these
   * is heard. The whole cluster has then been restarted.
   */
  boolean isOfAnotherCluster(View view) {
    Set<Long> named = new HashSet<>(view.removed());
    view.nodes().forEach(each -> named.add(each.incarnation()));
    List<Grantor> former = workers.values().stream().filter(Grantor::wasInView).toList();
    return !former.isEmpty()
        && former.stream().noneMatch(each -> each.isHeard() || named.contains(each.incarnation()));
  }

  void apply(View view) {
    nodes.changeAtOnce(() -> {
      if (view.complete()) {
        Set<Long> absent = new HashSet<>(clients);
        view.nodes().forEach(each -> absent.remove(each.incarnation()));
        absent.forEach(this::forget);
        workers.values().forEach(Grantor::markAbsent);
      }
      view.removed()
          .forEach(each -> {
            if (clients.contains(each)) {
              forget(each);
            } else if (each != self) {
              remove(each);
            }
          });
      view.nodes().stream().filter(each -> each.incarnation() != self).forEach(this::put);
    });
  }

  private void put(ViewEntry entry) {
    if (entry.node().worker()) {
      introduce(entry)
          .ifPresent(worker -> {
            worker.update(entry);
            publish(worker);
          });
      return;
    }
    clients.add(entry.incarnation());
    if (entry.leaseMillis() > 0) {
      nodes.registerThin(entry.node(), entry.roles(), Duration.ofMillis(entry.leaseMillis()));
    } else {
      nodes.register(entry.node(), "", entry.roles());
    }
    setSuspicion(entry.incarnation(), Suspicion.UNREACHABLE, entry.suspected());
  }

  /** Writes the current state of a worker to the registry, unless it has been removed. */
  void publish(Grantor worker) {
    if (workers.containsKey(worker.incarnation())) {
      ViewEntry entry = worker.entry();
      nodes.changeAtOnce(() -> {
        nodes.register(entry.node().withState(worker.state()), "", entry.roles());
        setSuspicion(worker.incarnation(), Suspicion.UNREACHABLE, entry.suspected());
        setSuspicion(worker.incarnation(), Suspicion.LEASE, worker.isSilent());
      });
    }
  }

  /** Updates the client's own suspicions. */
  void suspectSilentWorkers() {
    nodes.setInterrupted(interruptions.update(workers()));
    nodes.changeAtOnce(() ->
        workers.forEach((each, worker) -> setSuspicion(each, Suspicion.LEASE, worker.isSilent())));
  }

  private void setSuspicion(long incarnation, Suspicion reason, boolean suspected) {
    if (suspected) {
      nodes.suspect(incarnation, reason);
    } else {
      nodes.trust(incarnation, reason);
    }
  }

  /** Forgets the workers that have been absent and silent for {@link #ABSENCE}. */
  void forgetAbsentWorkers() {
    workers().stream()
        .filter(each -> each.isAbsentFor(ABSENCE))
        .forEach(each -> forget(each.incarnation()));
  }

  /** Removes a worker for good. */
  void remove(long worker) {
    removed.add(worker);
    forget(worker);
  }

  private void forget(long incarnation) {
    clients.remove(incarnation);
    Optional.ofNullable(workers.remove(incarnation))
        .flatMap(Grantor::stream)
        .ifPresent(ClientStream::close);
    nodes.forget(incarnation);
  }
}

package io.cusinart.core.internal.names;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The times since which this node has missed workers, so that all actors of a dead worker share one
 * wait. A worker that the node has never seen is missed from the first question about it, and its
 * own predecessor from its join. Thread-safe.
 */
public final class MissingWorkers {
  /** The time after which every node knows that a worker has joined or is down. */
  static final Duration NEWS = Duration.ofSeconds(5);

  /** Beyond this, the oldest worker is forgotten, and then costs its wait again. */
  static final int MAX_WORKERS = 10_000;

  /** A worker is {@code known} if this node has seen it. */
  private record Absence(long sinceNanos, boolean known) {}

  private final Supplier<MembershipView> views;
  private final LongSupplier clock;

  // Guarded by this object. Both hold incarnations.
  private final SequencedMap<Long, Absence> absences = new LinkedHashMap<>();
  private Set<Long> members = Set.of();

  /** Guarded by this object. The last time at which this node knew no members. */
  private long joinedNanos;

  MissingWorkers(Supplier<MembershipView> views, LongSupplier clock) {
    this.views = views;
    this.clock = clock;
  }

  /** Starts to follow the membership. */
  public static MissingWorkers of(Membership membership) {
    var missing = new MissingWorkers(membership::now, System::nanoTime);
    var _ = membership.onChange(_ -> missing.refresh());
    return missing;
  }

  /** Returns false while this node is no member, and so knows nothing of the others. */
  synchronized boolean refresh() {
    MembershipView view = views.get();
    if (!view.joined()) {
      absences.clear();
      members = Set.of();
      return false;
    }
    Set<Long> before = members;
    if (before.isEmpty()) {
      joinedNanos = clock.getAsLong();
    }
    members =
        view.nodes().stream()
            .filter(each -> each.worker() && each.state() != NodeState.DOWN)
            .map(NodeInfo::incarnation)
            .collect(Collectors.toSet());
    members.forEach(absences::remove);
    before.stream()
        .filter(each -> !members.contains(each))
        .forEach(each -> miss(each, clock.getAsLong(), true));
    view.nodes().stream()
        .filter(each -> each.worker() && each.state() == NodeState.DOWN)
        .forEach(each -> miss(each.incarnation(), clock.getAsLong(), true));
    return true;
  }

  private Absence miss(long incarnation, long sinceNanos, boolean known) {
    Absence absence =
        absences.merge(
            incarnation,
            new Absence(sinceNanos, known),
            (first, _) -> new Absence(first.sinceNanos(), first.known() || known));
    if (absences.size() > MAX_WORKERS) {
      absences.pollFirstEntry();
    }
    return absence;
  }

  private synchronized Optional<Absence> absenceOf(PeerId worker) {
    if (!refresh() || members.contains(worker.incarnation())) {
      return Optional.empty();
    }
    boolean predecessor = worker.id().equals(views.get().self().id());
    long sinceNanos = predecessor ? joinedNanos : clock.getAsLong();
    return Optional.of(miss(worker.incarnation(), sinceNanos, false));
  }

  private Duration lengthOf(Absence absence) {
    return Duration.ofNanos(clock.getAsLong() - absence.sinceNanos());
  }

  /** Tests if a worker is down or has left, or is unknown and cannot have only just joined. */
  public boolean isLost(PeerId worker) {
    return absenceOf(worker)
        .filter(absence -> absence.known() || lengthOf(absence).compareTo(NEWS) > 0)
        .isPresent();
  }

  /** Returns the time for which all nodes have known a worker to be gone; zero for a member. */
  Duration goneFor(PeerId worker) {
    return absenceOf(worker)
        .map(absence -> lengthOf(absence).minus(NEWS))
        .filter(Duration::isPositive)
        .orElse(Duration.ZERO);
  }
}

package io.cusinart.core.submission.placement;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The computations of one submitter that have recently failed on some worker, and the workers on
 * which each has succeeded. Thread-safe. For a computation without failures, no method reads the
 * clock, and only its first success on a worker takes a lock.
 *
 * <p>Memory is bounded: beyond 1,024 computations, the least recently used one is removed.
 */
public final class FailureStreaks {

  static final int MAX_COMPUTATIONS = 1_024;

  /** A worker that a computation avoids if it can. */
  public record Suspect(String computation, long incarnation) {}

  private final Set<Suspect> newSuspects = ConcurrentHashMap.newKeySet();
  private final Map<String, ComputationHealth> computations = new ConcurrentHashMap<>();
  private final ProvenWorkers proven = new ProvenWorkers(MAX_COMPUTATIONS);
  private final LongSupplier clock;

  /** Creates an empty record, with the clock by which the sending of attempts is timed. */
  public FailureStreaks(LongSupplier clock) {
    this.clock = clock;
  }

  /** Returns the current time. */
  public long nowNanos() {
    return clock.getAsLong();
  }

  /** Returns the health of a computation, or null if no worker has a streak for it. */
  public @Nullable ComputationHealth of(String computation) {
    ComputationHealth health = computations.get(computation);
    return health != null && health.hasStreaks() ? health : null;
  }

  /** Returns whether an attempt of the computation has returned a result on this worker. */
  public boolean hasSucceeded(String computation, long incarnation) {
    return proven.contains(computation, incarnation);
  }

  /** Records an attempt that has returned a result. */
  public void succeeded(String computation, long incarnation, long sentNanos) {
    proven.add(computation, incarnation);
    ComputationHealth health = computations.get(computation);
    if (health != null && health.succeeded(incarnation, sentNanos)) {
      computations.remove(computation, health);
    }
  }

  /** Records an attempt that has failed with an exception of this class. */
  public void failed(String computation, long incarnation, long sentNanos, String exception) {
    if (computations.size() >= MAX_COMPUTATIONS && !computations.containsKey(computation)) {
      computations.entrySet().stream()
          .min(Comparator.comparingLong(each -> each.getValue().usedNanos()))
          .ifPresent(oldest -> computations.remove(oldest.getKey()));
    }
    ComputationHealth health = computations.computeIfAbsent(computation, ComputationHealth::new);
    boolean wasSuspect = health.isSuspect(incarnation);
    health.failed(incarnation, exception, sentNanos, nowNanos());
    if (!wasSuspect && health.isSuspect(incarnation)) {
      newSuspects.add(new Suspect(computation, incarnation));
    }
  }

  /** Returns the workers that failures have made suspects since the last call. */
  public Set<Suspect> takeNewSuspects() {
    if (newSuspects.isEmpty()) {
      return Set.of();
    }
    Set<Suspect> taken = Set.copyOf(newSuspects);
    newSuspects.removeAll(taken);
    return taken;
  }

  /** Records an attempt that should have ended by now. It may still succeed. */
  public void overdue(String computation, long incarnation, long sentNanos) {
    failed(computation, incarnation, sentNanos, "");
  }

  /** Returns the workers that are avoided for the computations used in the last 30 s. */
  public List<AvoidedNode> avoided() {
    return computations.values().stream()
        .flatMap(health -> health.avoided(nowNanos()).stream())
        .toList();
  }

  /** Forgets a node that has left the cluster for good. */
  public void forget(long incarnation) {
    computations.values().forEach(health -> health.forget(incarnation));
    proven.forget(incarnation);
  }
}

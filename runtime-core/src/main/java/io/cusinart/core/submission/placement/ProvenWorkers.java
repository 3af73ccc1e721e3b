package io.cusinart.core.submission.placement;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The workers on which each computation has succeeded at least once. Thread-safe.
 *
 * <p>Memory is bounded: all computations are forgotten when there are too many, and each worker
 * must then complete one task again.
 */
final class ProvenWorkers {

  private final Map<String, Set<Long>> byComputation = new ConcurrentHashMap<>();
  private final int maxComputations;

  ProvenWorkers(int maxComputations) {
    this.maxComputations = maxComputations;
  }

  boolean contains(String computation, long incarnation) {
    Set<Long> workers = byComputation.get(computation);
    return workers != null && workers.contains(incarnation);
  }

  /** Records a success. Only the first one of a computation on a worker takes a lock. */
  void add(String computation, long incarnation) {
    if (contains(computation, incarnation)) {
      return;
    }
    if (byComputation.size() >= maxComputations && !byComputation.containsKey(computation)) {
      byComputation.clear();
    }
    byComputation.computeIfAbsent(computation, _ -> ConcurrentHashMap.newKeySet()).add(incarnation);
  }

  /** Forgets a node that has left the cluster for good. */
  void forget(long incarnation) {
    byComputation.values().forEach(workers -> workers.remove(incarnation));
  }
}

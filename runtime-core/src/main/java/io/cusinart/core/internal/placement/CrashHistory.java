package io.cusinart.core.internal.placement;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.cusinart.api.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The workers that have died with the tasks of each computation, and the computations that have had
 * a crashing input. Pure, and not thread-safe.
 */
final class CrashHistory {

  private static final int MAX_REMEMBERED = 256;
  private static final long CONVICTION_NANOS = MINUTES.toNanos(10);

  private record Key(String computation, NodeId node) {}

  private record Evidence(WorkerDeath death, boolean hadSucceeded) {}

  private record Conviction(NodeId node, long leftNanos) {}

  private final SequencedMap<Key, Evidence> deaths = new LinkedHashMap<>();
  private final SequencedMap<String, Conviction> convictions = new LinkedHashMap<>();

  private static <K, V> void remember(SequencedMap<K, V> map, K key, V value) {
    map.putLast(key, value);
    if (map.size() > MAX_REMEMBERED) {
      map.pollFirstEntry();
    }
  }

  /**
   * Records a death. If it continues a series of processes on that machine that have died without
   * completing a task of the computation, returns the first death of the series.
   */
  Optional<WorkerDeath> recordDeath(String computation, WorkerDeath death, boolean hadSucceeded) {
    Optional<Evidence> first =
        findEvidence(computation, death.node())
            .filter(each -> !hadSucceeded && !each.hadSucceeded());
    remember(
        deaths,
        new Key(computation, death.node()),
        first.orElse(new Evidence(death, hadSucceeded)));
    return first.map(Evidence::death);
  }

  boolean hasDied(String computation, NodeId node) {
    return findEvidence(computation, node).isPresent();
  }

  private Optional<Evidence> findEvidence(String computation, NodeId node) {
    return Optional.ofNullable(deaths.get(new Key(computation, node)))
        .filter(each -> each.death().cause() != WorkerDeath.Cause.REFUTED);
  }

  /** Records that one input has caused these deaths, which clears their machines. */
  void recordConviction(String computation, List<WorkerDeath> caused) {
    deaths.values().removeIf(each -> caused.contains(each.death()));
    remember(convictions, computation, new Conviction(caused.getLast().node(), CONVICTION_NANOS));
  }

  /** Returns the worker on which an input of the computation has recently been convicted. */
  Optional<NodeId> findConviction(String computation) {
    return Optional.ofNullable(convictions.get(computation)).map(Conviction::node);
  }

  boolean hasConvictions() {
    return !convictions.isEmpty();
  }

  /** Lets old convictions expire. */
  void advance(long elapsedNanos) {
    convictions.replaceAll(
        (_, each) -> new Conviction(each.node(), each.leftNanos() - elapsedNanos));
    convictions.values().removeIf(each -> each.leftNanos() <= 0);
  }
}

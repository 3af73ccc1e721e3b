package io.cusinart.core.submission;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.Target;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The run time of the tasks that a submitter holds. Tasks for a label count only on the workers
 * that carry it, so that no other kind of node is added for them. Pure; not thread-safe.
 */
final class HeldBacklog {

  /** Limits a report to about ten days, so that sums of reports cannot overflow. */
  private static final double MAX_NANOS = 1e15;

  private final Map<String, Double> nanosByLabel = new HashMap<>();
  private double otherNanos;

  void add(Target target, double nanos) {
    if (target instanceof Target.Label(String label)) {
      nanosByLabel.merge(label, nanos, Double::sum);
    } else {
      otherNanos += nanos;
    }
  }

  /** Returns the share of each worker in nanoseconds, by incarnation. */
  Map<Long, Long> divideAmong(Collection<Long> workers, List<NodeInfo> nodes) {
    var shares = new HashMap<Long, Long>();
    addShares(shares, workers, otherNanos);
    nanosByLabel.forEach((label, nanos) -> {
      List<Long> carriers =
          nodes.stream()
              .filter(each -> each.labels().contains(label))
              .map(NodeInfo::incarnation)
              .filter(workers::contains)
              .toList();
      addShares(shares, carriers, nanos);
    });
    return shares;
  }

  private static void addShares(Map<Long, Long> shares, Collection<Long> workers, double nanos) {
    long share = (long) (Math.min(nanos, MAX_NANOS) / Math.max(1, workers.size()));
    workers.forEach(each -> shares.merge(each, share, Long::sum));
  }
}

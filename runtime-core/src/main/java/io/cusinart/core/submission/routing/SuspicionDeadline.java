package io.cusinart.core.submission.routing;

import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ends the wait for a worker that does not answer this node, but that the cluster still reaches and
 * will therefore never remove. Without it, an at-most-once task would wait there forever. Not
 * thread-safe.
 */
final class SuspicionDeadline {
  /** Longer than the time after which a worker that nobody reaches is reported. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Map<Long, Long> sinceNanos = new HashMap<>();

  /** Starts all timeouts again. */
  void reset() {
    sinceNanos.clear();
  }

  /** Returns the workers whose attempts count as lost now. Each is returned once per timeout. */
  List<Long> update(NodeManager nodes, long nowNanos) {
    Set<Long> cutOff = nodes.suspectedFor(Set.of(Suspicion.UNHEALTHY));
    if (!cutOff.isEmpty()) {
      cutOff.removeAll(nodes.suspectedFor(Set.of(Suspicion.UNREACHABLE, Suspicion.SILENT)));
      cutOff.removeAll(nodes.debugged());
    }
    sinceNanos.keySet().retainAll(cutOff);
    long timeoutNanos = TIMEOUT.toNanos() * nodes.slowdown();
    List<Long> expired =
        cutOff.stream()
            .filter(
                each -> nowNanos - sinceNanos.computeIfAbsent(each, _ -> nowNanos) >= timeoutNanos)
            .toList();
    expired.forEach(sinceNanos::remove);
    return expired;
  }
}

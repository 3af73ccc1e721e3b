package io.cusinart.state.internal;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.MembershipView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * The workers that lack this version of state, and are members or may return. Not thread-safe.
 *
 * <p>A worker that was removed without draining may only be partitioned. It counts until an
 * upgraded worker has its name, the cluster is complete without it, or {@link #RETURN_TIME} is
 * over.
 */
final class OldWorkers {
  static final Duration RETURN_TIME = Duration.ofMinutes(5);

  private final Map<NodeId, Long> missingSinceNanos = new HashMap<>();
  private List<NodeInfo> members = List.of();

  /**
   * Records the current members.
   *
   * @param upgraded tests whether an incarnation supports this version
   */
  void update(MembershipView view, LongPredicate upgraded, long nowNanos) {
    Map<Boolean, List<NodeInfo>> workers =
        view.nodes().stream()
            .filter(each -> each.worker() && each.state() != NodeState.DOWN)
            .collect(Collectors.partitioningBy(each -> upgraded.test(each.incarnation())));
    members.stream()
        .filter(each -> each.state() != NodeState.DRAINING)
        .forEach(each -> missingSinceNanos.put(each.id(), nowNanos));
    members = workers.getOrDefault(false, List.of());
    workers.values().forEach(some -> some.forEach(each -> missingSinceNanos.remove(each.id())));
    int size = view.expectedWorkers();
    boolean complete = size > 0 && workers.getOrDefault(true, List.of()).size() >= size;
    missingSinceNanos
        .values()
        .removeIf(since -> complete || nowNanos - since >= RETURN_TIME.toNanos());
  }

  boolean mayReturn() {
    return !missingSinceNanos.isEmpty();
  }

  boolean isEmpty() {
    return members.isEmpty() && !mayReturn();
  }
}

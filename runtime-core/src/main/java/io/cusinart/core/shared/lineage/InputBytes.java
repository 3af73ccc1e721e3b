package io.cusinart.core.shared.lineage;

import io.cusinart.api.NodeId;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.services.PeerId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds up where the inputs of a task are, to find the nodes that it prefers. Not thread-safe. */
final class InputBytes {

  /** The small results that one request may contain. Further ones are fetched. */
  static final int MAX_INLINE_BYTES = 64 * 1_024;

  private static final int LOCATION_BYTES = 64;

  private final Map<NodeId, Long> byNode = new HashMap<>();
  private long total;
  private long inline;
  private long locationBytes;

  /** Adds an input that is stored. */
  void add(ResultNode.Input input) {
    ResultNode node = input.node();
    long[] sizes = node.summary().sizes();
    boolean whole = input.part() == ResultRef.WHOLE;
    long bytes = whole ? node.summary().bytes() : sizes[input.part()];
    locationBytes +=
        (whole ? sizes.length : 1) * (LOCATION_BYTES + (long) Long.BYTES * node.holders.size());
    if (node.summary().isSmall()) {
      inline += bytes;
      return;
    }
    total += bytes;
    node.holders.forEach(holder -> byNode.merge(holder.id(), bytes, Long::sum));
    for (PeerId copy : node.copies) {
      if (!node.holders.contains(copy)) {
        byNode.merge(copy.id(), bytes, Long::sum);
      }
    }
  }

  /** Adds a part that only one node has. */
  void add(long bytes, NodeId holder) {
    total += bytes;
    locationBytes += LOCATION_BYTES + Long.BYTES;
    byNode.merge(holder, bytes, Long::sum);
  }

  /** Returns the nodes with most of the bytes, if they have at least half. */
  InputGate.Ready toReady() {
    int requestBytes = Math.clamp(locationBytes + Math.min(inline, MAX_INLINE_BYTES), 0, 1 << 30);
    long most = byNode.values().stream().reduce(0L, Math::max);
    if (most == 0 || 2 * most < total) {
      return new InputGate.Ready(Set.of(), 0, requestBytes);
    }
    long next = byNode.values().stream().filter(bytes -> bytes < most).reduce(0L, Math::max);
    Set<NodeId> best =
        byNode.entrySet().stream()
            .filter(each -> each.getValue() == most)
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
    return new InputGate.Ready(best, most - next, requestBytes);
  }
}

package io.cusinart.cli.up;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Divides a machine's memory among the nodes of {@code up}. The planned nodes get equal heaps: the
 * JVM's default if they all fit, and otherwise the largest that do, because the limits of stored
 * data depend on the heap. Nodes that are added later divide the rest, and leave one share for
 * further growth. A node keeps its heap when it is restarted. Used on the supervisor's loop only.
 *
 * <p>If the reconciler may act, the planned nodes are at least {@code scaling.max}.
 */
final class HeapPolicy {
  /** The memory of a node outside its heap, and also that of {@code up} itself. */
  static final long OVERHEAD_MIB = 128;

  /** The smallest heap, which a node gets even if it does not fit. */
  static final long MIN_HEAP_MIB = 128;

  /** The JVM keeps its default heap small enough for compressed references. */
  private static final long MAX_DEFAULT_MIB = 30 << 10;

  private final long memoryMib;
  private final long defaultMib;
  private final int plannedNodes;
  private final Consumer<String> out;
  private final Map<String, Long> heapsMib = new HashMap<>();
  private int expectedNodes;

  /**
   * Creates the policy of a machine.
   *
   * @param out receives a line if nodes get less than the default heap
   */
  HeapPolicy(long memoryBytes, int plannedNodes, Consumer<String> out) {
    this.memoryMib = memoryBytes >> 20;
    this.defaultMib = Math.min(memoryMib / 4, MAX_DEFAULT_MIB);
    this.plannedNodes = plannedNodes;
    this.out = out;
  }

  /** Notes the size to which the cluster is about to grow. */
  void expectNodes(int count) {
    expectedNodes = count;
  }

  /** Returns the JVM argument for the heap of a node; none for the JVM's default. */
  List<String> argumentsOf(String node) {
    if (!heapsMib.containsKey(node)) {
      heapsMib.put(node, heapsMib.size() < plannedNodes ? plannedHeapMib() : addedHeapMib(node));
    }
    long heapMib = heapsMib.getOrDefault(node, defaultMib);
    return heapMib < defaultMib ? List.of("-Xmx" + heapMib + "m") : List.of();
  }

  private long plannedHeapMib() {
    long fittingMib = (memoryMib - OVERHEAD_MIB) / plannedNodes - OVERHEAD_MIB;
    long heapMib = clamp(fittingMib);
    if (heapsMib.isEmpty() && fittingMib < heapMib) {
      out.accept(
          "%s nodes with heaps of %s MiB do not fit into the memory of %s MiB, so the system may kill them; run fewer nodes"
              .formatted(plannedNodes, heapMib, memoryMib));
    } else if (heapsMib.isEmpty() && heapMib < defaultMib) {
      out.accept(
          "each node gets a heap of %s MiB, so that %s fit into the memory of %s MiB; --heap changes it"
              .formatted(heapMib, plannedNodes, memoryMib));
    }
    return heapMib;
  }

  private long addedHeapMib(String node) {
    long claimedMib = heapsMib.values().stream().mapToLong(each -> each + OVERHEAD_MIB).sum();
    long freeMib = memoryMib - OVERHEAD_MIB - claimedMib;
    int shares = Math.max(1, expectedNodes - heapsMib.size()) + 1;
    long heapMib = clamp(freeMib / shares - OVERHEAD_MIB);
    boolean fits = heapMib + OVERHEAD_MIB <= freeMib;
    if (heapMib < defaultMib || !fits) {
      out.accept(
          "%s gets a heap of only %s MiB, %s; restart `up` to divide the memory equally, or pass --heap"
              .formatted(
                  node,
                  heapMib,
                  fits
                      ? "because the other nodes claim most of the memory"
                      : "and even that exceeds the memory that the other nodes leave"));
    }
    return heapMib;
  }

  private long clamp(long heapMib) {
    return Math.min(defaultMib, Math.max(MIN_HEAP_MIB, heapMib));
  }
}

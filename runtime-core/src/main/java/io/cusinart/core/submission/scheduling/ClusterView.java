package io.cusinart.core.submission.scheduling;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.core.health.LoadReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the cluster as one submitter sees it. Immutable, so that threads can place tasks
 * without a lock. Values that every placement needs are computed once, in the constructor.
 */
public final class ClusterView {

  /** A view without nodes. */
  public static final ClusterView EMPTY = new ClusterView(List.of(), Optional.empty());

  private static final Comparator<NodeView> BY_ID =
      Comparator.<NodeView, NodeId>comparing(node -> node.info().id())
          .thenComparingLong(node -> node.info().incarnation());

  private final List<NodeView> nodes;
  private final Optional<NodeId> self;

  /** The workers that are up, in the order of {@link #nodes}. */
  private final NodeView[] up;

  /** The elements of {@link #up}, for placements that consider all of them. */
  private final List<NodeView> allUp;

  /** Index of the submitter's own node in {@link #up}, or -1. */
  private final int home;

  private final int processors;
  private final long leastHeapFreeBytes;
  private final Set<Long> retiring;

  /**
   * The sorted incarnations of {@link #up}. Only retries need them, so the first one fills this.
   */
  private volatile long @Nullable [] upIncarnations;

  /**
   * Creates a view of these nodes, which are copied and sorted.
   *
   * @param self the name of the submitter's own node, if that is a worker
   */
  public ClusterView(List<NodeView> nodes, Optional<NodeId> self) {
    this(nodes, self, Set.of());
  }

  /** Creates a view in which the workers with these incarnations wait for their removal. */
  public ClusterView(List<NodeView> nodes, Optional<NodeId> self, Set<Long> retiring) {
    this.retiring = Set.copyOf(retiring);
    var sorted = new ArrayList<>(nodes);
    sorted.sort(BY_ID);
    this.nodes = List.copyOf(sorted);
    this.self = self;
    this.up =
        sorted.stream()
            .filter(node -> node.info().worker() && node.info().state() == NodeState.UP)
            .toArray(NodeView[]::new);
    this.allUp = List.of(up);
    this.processors = Math.max(1, allUp.stream().mapToInt(NodeView::processors).sum());
    this.home = homeAmong(up, self);
    this.leastHeapFreeBytes =
        sorted.stream()
            .flatMap(node -> node.load().stream())
            .mapToLong(LoadReport::heapFreeBytes)
            .min()
            .orElse(Long.MAX_VALUE);
  }

  private static int homeAmong(NodeView[] up, Optional<NodeId> self) {
    for (int i = 0; i < up.length; i++) {
      if (self.isPresent() && self.get().equals(up[i].info().id())) {
        return i;
      }
    }
    return -1;
  }

  /** Returns all known nodes, sorted by name and then incarnation. */
  public List<NodeView> nodes() {
    return nodes;
  }

  /** Returns the name of the submitter's own node, if that is a worker. */
  public Optional<NodeId> self() {
    return self;
  }

  /**
   * Returns the node with this name. While two incarnations are listed, prefers the one that is up.
   */
  public Optional<NodeView> find(NodeId id) {
    Optional<NodeView> found = Optional.empty();
    for (NodeView node : nodes) {
      if (node.info().id().equals(id)) {
        if (node.info().state() == NodeState.UP) {
          return Optional.of(node);
        }
        found = Optional.of(node);
      }
    }
    return found;
  }

  /**
   * Returns the number of processors of all workers that are up, at least 1. A worker that has not
   * reported its load counts as one processor.
   */
  public int processors() {
    return processors;
  }

  /** Returns the number of workers that are up; only these can be eligible. */
  public int upCount() {
    return up.length;
  }

  /** Returns whether this incarnation is a worker that is up. */
  boolean isUp(long incarnation) {
    long[] sorted = upIncarnations;
    if (sorted == null) {
      sorted = allUp.stream().mapToLong(node -> node.info().incarnation()).sorted().toArray();
      upIncarnations = sorted;
    }
    return Arrays.binarySearch(sorted, incarnation) >= 0;
  }

  /** Returns one of the workers that are up, in the order of {@link #nodes}. */
  NodeView up(int index) {
    return up[index];
  }

  /** Returns the workers that are up, in the order of {@link #nodes}. */
  List<NodeView> allUp() {
    return allUp;
  }

  /** Returns the incarnations of the workers that wait for their removal. */
  Set<Long> retiring() {
    return retiring;
  }

  /** Returns the index of the submitter's own node among the workers that are up, or -1. */
  int home() {
    return home;
  }

  /** Returns whether this is the submitter's own node and a worker that is up. */
  boolean isHome(NodeView node) {
    return home >= 0 && node.info().incarnation() == up[home].info().incarnation();
  }

  /**
   * Returns the smallest free heap of all nodes that have reported their load, or {@code
   * Long.MAX_VALUE} if none has.
   */
  long leastHeapFreeBytes() {
    return leastHeapFreeBytes;
  }
}

package io.cusinart.core.submission.scheduling;

import io.cusinart.core.submission.scheduling.WorkerWindows.Lane;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Finds the workers that have capacity in one lane, without visiting the full ones. Thread-safe.
 *
 * <p>A worker that was found full is visited again when its window has changed, and in each new
 * view of the cluster.
 */
final class OpenWindows {

  private final WorkerWindows windows;
  private final Lane lane;

  /** The indexes in {@link #view} of the workers that are not known to be full. */
  private final BitSet open = new BitSet();

  private ClusterView view = ClusterView.EMPTY;

  OpenWindows(WorkerWindows windows, Lane lane) {
    this.windows = windows;
    this.lane = lane;
  }

  /** Returns the workers that have capacity and are not retiring, in the order of the view. */
  @SuppressWarnings("ReferenceEquality") // The indexes belong to one instance.
  synchronized List<NodeView> find(ClusterView latest) {
    if (latest != view) {
      view = latest;
      open.set(0, view.upCount());
    }
    var found = new ArrayList<NodeView>();
    for (int i = open.nextSetBit(0); i >= 0 && i < view.upCount(); i = open.nextSetBit(i + 1)) {
      int index = i;
      NodeView node = view.up(index);
      if (view.retiring().contains(node.info().incarnation())) {
        open.clear(index);
      } else if (windows.hasCapacity(node, lane)
          || !windows.awaitCapacity(node, lane, () -> add(index))) {
        found.add(node);
      } else {
        open.clear(index);
      }
    }
    return found;
  }

  private synchronized void add(int index) {
    open.set(index);
  }
}

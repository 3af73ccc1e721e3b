package io.cusinart.core.submission.scheduling;

import io.cusinart.core.submission.scheduling.WorkerWindows.Lane;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which attempts are recalled from the queues of workers, for one view of the cluster.
 * Thread-safe.
 *
 * <p>A submitter does not know which of its attempts have started. It need not know, because a
 * worker ignores the recall of a running attempt.
 */
public final class RecallPolicy {
  private static final int HORIZONS_UNTIL_LATE = 5;

  private final WorkerWindows windows;
  private final List<NodeView> idle = new ArrayList<>();

  /** Creates the policy for the workers' current reports. */
  public RecallPolicy(WorkerWindows windows, ClusterView view) {
    this.windows = windows;
    for (int i = 0; i < view.upCount(); i++) {
      long incarnation = view.up(i).info().incarnation();
      boolean hasIdleThread =
          windows.pool(incarnation, false).idle() > 0 || windows.pool(incarnation, true).idle() > 0;
      if (hasIdleThread && !view.retiring().contains(incarnation)) {
        idle.add(view.up(i));
      }
    }
  }

  /**
   * Returns whether an attempt of this age should have started long ago. If it was sent as a short
   * task, its run time or that of a task before it was mispredicted, and it is recalled.
   */
  public boolean isLate(long incarnation, long ageNanos) {
    return ageNanos >= HORIZONS_UNTIL_LATE * windows.horizonNanos(incarnation);
  }

  /** Returns whether tasks wait in a worker's pool, such as behind those of another submitter. */
  public boolean hasQueue(long incarnation, Lane lane) {
    return windows.hasQueue(incarnation, lane.blocking());
  }

  /** Returns whether an eligible worker could start the task now. */
  public boolean hasIdleWorker(TaskRequest request, Lane lane) {
    return idle.stream()
        .anyMatch(node ->
            windows.isIdleFor(node, lane, request.cost().memoryBytes())
                && windows.hasCapacity(node, lane)
                && windows.threadsIfGrown(node, lane, request.computation())
                    < GrowthLimit.FACTOR * node.processors()
                && IneligibilityReason.of(node, request) == IneligibilityReason.NONE);
  }
}

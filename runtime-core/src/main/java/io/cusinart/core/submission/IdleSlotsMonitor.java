package io.cusinart.core.submission;

import java.util.Collection;

/**
 * Warns if slots stay free because a job waits for a limit of its engine. Used by the submitter
 * actor only.
 */
final class IdleSlotsMonitor {

  /** The number of sweeps that must find this, which take about five seconds. */
  private static final int SWEEPS_UNTIL_WARNING = 100;

  private final Collection<PendingTask> entries;
  private final InFlightLimiter inFlight;
  private final DispatchQueue queue;
  private final ClusterSlots slots;
  private final TaskWarnings warnings;
  private int limitedSweeps;

  IdleSlotsMonitor(
      Collection<PendingTask> entries,
      InFlightLimiter inFlight,
      DispatchQueue queue,
      ClusterSlots slots,
      TaskWarnings warnings) {
    this.entries = entries;
    this.inFlight = inFlight;
    this.queue = queue;
    this.slots = slots;
    this.warnings = warnings;
  }

  /** Examines the engine. If tasks are held, the workers are the limit. */
  void sweep() {
    if (inFlight.tasks() == 0) {
      limitedSweeps = 0;
    } else if (inFlight.hasWaiters() && queue.isEmpty()) {
      entries.stream().filter(entry -> entry.group != null).findAny().ifPresent(this::examine);
    }
  }

  private void examine(PendingTask entry) {
    int tasks = inFlight.tasks();
    int available = slots.of(entry.task.cost().blocking());
    if (tasks < available && ++limitedSweeps == SWEEPS_UNTIL_WARNING) {
      warnings.slotsStayFree(entry.task, tasks, available, inFlight.describeMapLimit());
    }
  }
}

package io.cusinart.core.submission;

import io.cusinart.core.submission.task.TaskStateMachine;
import java.util.Collection;

/**
 * Visits the pending tasks of an engine, and handles the deadlines and {@linkplain TaskTimers
 * timers} that are due. Used by the submitter actor only.
 *
 * @param entries live view of the pending tasks
 */
record TaskSweeper(Collection<PendingTask> entries, TaskDriver driver, AttemptPlacer placer) {

  /** Handles deadlines, retries and hedges that are due, and asks for attempts that may be lost. */
  void sweep(long nowNanos) {
    var probe = new LostAttemptProbe();
    for (PendingTask entry : entries) {
      driver.cancelIfOverdue(entry, nowNanos);
      synchronized (entry) {
        handleTimers(entry, probe, nowNanos);
      }
    }
    probe.send(placer.routes());
  }

  private void handleTimers(PendingTask entry, LostAttemptProbe probe, long nowNanos) {
    TaskTimers timers = entry.timers;
    if (timers.cancelGraceExpired(nowNanos)) {
      driver.applyEvent(entry, TaskStateMachine::cancelGraceExpired);
    }
    if (entry.retryDue(nowNanos)) {
      driver.applyEvent(entry, TaskStateMachine::retryPlacement);
    }
    if (entry.ticket != null && !entry.wasNeverSent() && timers.retryDue(nowNanos)) {
      // The workers that have refused a held task may have room long before the others.
      entry.machine.forgetRefusals();
      driver.applyEvent(entry, TaskStateMachine::retryPlacement);
    }
    if (timers.resumeDue(nowNanos)) {
      driver.applyEvent(entry, TaskStateMachine::resumeAfterPause);
    }
    driver.hedgeIfLate(entry, nowNanos);
    driver.moveIfPostponed(entry);
    if (timers.statusQueryDue(nowNanos)
        && !entry.hasEnded()
        && !entry.machine.outstanding().isEmpty()) {
      timers.statusQueried(nowNanos);
      probe.add(entry);
    }
  }

  /** Asks a node immediately for the status of the attempts sent to it before this time. */
  void queryAttempts(long incarnation, long sentBeforeNanos) {
    var probe = new LostAttemptProbe();
    for (PendingTask entry : entries) {
      synchronized (entry) {
        if (entry.timers.sentBefore(sentBeforeNanos)) {
          probe.add(entry);
        }
      }
    }
    probe.send(placer.routes(), incarnation);
  }
}

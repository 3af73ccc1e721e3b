package io.cusinart.core.submission;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.submission.placement.AvoidedNode;
import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.placement.Lateness;
import io.cusinart.core.submission.placement.Standing;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import io.cusinart.core.submission.task.AttemptResult;
import java.util.Collection;
import java.util.Set;

/**
 * Tells the {@link FailureStreaks} which attempts succeed, fail or are overdue. Thread-safe.
 * Methods that take a task need its lock.
 */
record FailureMonitor(
    FailureStreaks streaks,
    WorkerWindows windows,
    CostModel costs,
    HedgingPolicy hedges,
    TaskWarnings warnings,
    HangReports hangs) {

  private static final String UNUSABLE = RuntimeFailure.Invalid.class.getName();

  private static final Set<AvoidedNode.Kind> ALL_FAULTS = Set.of(AvoidedNode.Kind.values());

  /** Returns the faults of a worker that would end not only the task, but its whole job. */
  static Set<AvoidedNode.Kind> fatalFaultsOf(PendingTask entry) {
    if (entry.group == null || entry.group.kind() != TaskGroup.Kind.MAP_ALL) {
      return Set.of();
    }
    boolean hedged = entry.task.options().hedged();
    if (entry.task.options().retryFailures()) {
      return hedged ? Set.of() : Set.of(AvoidedNode.Kind.HANGS);
    }
    return hedged ? Set.of(AvoidedNode.Kind.FAILS) : ALL_FAULTS;
  }

  void attemptEnded(PendingTask entry, AttemptKey key, AttemptResult result) {
    Charge sent = entry.charges.of(key);
    if (sent == null) {
      return;
    }
    switch (result) {
      case AttemptResult.Returned _ -> succeeded(entry, sent);
      case AttemptResult.Failed failed -> {
        // The deferred failures of a batch have been counted with their replies.
        if (entry.batch == null || entry.batch.deferred().isEmpty()) {
          String exception =
              failed.cause() instanceof RuntimeFailure.ComputationFailed thrown
                  ? thrown.remoteType()
                  : UNUSABLE;
          failed(entry, sent, exception, failed.retryAfterNanos());
        }
      }
      case AttemptResult.Refused refused -> {
        if (FailureKind.ofRefusal(refused.detail()) == FailureKind.STUCK) {
          overdue(entry, sent);
        }
      }
      case AttemptResult.GivenUp _ -> {}
    }
  }

  /** Counts a reply as one failure if all its elements have failed, and otherwise as a success. */
  void elementsEnded(PendingTask entry, AttemptKey key, Reply.Results results) {
    Charge sent = entry.charges.of(key);
    if (sent == null || results.count() <= 0) {
      return;
    }
    if (results.flaws().size() < results.count()) {
      succeeded(entry, sent);
    } else {
      Reply.Flaw last = results.flaws().getLast();
      failed(entry, sent, last.type().isEmpty() ? UNUSABLE : last.type(), last.retryAfterNanos());
    }
  }

  private void succeeded(PendingTask entry, Charge sent) {
    streaks.succeeded(entry.task.name(), sent.incarnation(), sent.sentNanos());
  }

  private void failed(PendingTask entry, Charge sent, String exception, long retryAfterNanos) {
    if (FailureKind.ofDelay(retryAfterNanos) != FailureKind.TRANSIENT && isEvidence(entry)) {
      streaks.failed(entry.task.name(), sent.incarnation(), sent.sentNanos(), exception);
      if (FailureKind.ofDelay(retryAfterNanos) == FailureKind.PERMANENT) {
        recordIfFatal(entry, sent, AvoidedNode.Kind.FAILS);
      }
      warnIfBroken(entry, sent);
    }
  }

  private void recordIfFatal(PendingTask entry, Charge sent, AvoidedNode.Kind fault) {
    ComputationHealth health = streaks.of(entry.task.name());
    if (health != null && isEvidence(entry) && fatalFaultsOf(entry).contains(fault)) {
      health.jobEnded(sent.incarnation(), streaks.nowNanos());
    }
  }

  private void overdue(PendingTask entry, Charge sent) {
    if (isEvidence(entry) && entry.timers.markOverdue(sent.attempt())) {
      if (entry.task.options().hedged()) {
        // The time of its hedge may rest on a declared cost that measurements have since refuted.
        entry.timers.setLateTime(0, sent.sentNanos());
      }
      streaks.overdue(entry.task.name(), sent.incarnation(), sent.sentNanos());
      warnIfBroken(entry, sent);
    }
  }

  /** The inputs that a caller sends to a certain worker cannot be compared with those of others. */
  static boolean isEvidence(PendingTask entry) {
    Target target = entry.task.options().target();
    return !entry.machine.isCancelled()
        && !(target instanceof Target.Node || target instanceof Target.OwnerOf);
  }

  private void warnIfBroken(PendingTask entry, Charge sent) {
    ComputationHealth health = streaks.of(entry.task.name());
    if (health != null && health.standing(sent.incarnation()) == Standing.BROKEN) {
      health.streakOf(sent.incarnation()).ifPresent(node -> warnings.avoided(entry.task, node));
    }
  }

  /** Counts the attempt of a task that is about to be cancelled, if it had most of the time. */
  void deadlinePassed(PendingTask entry, long nowNanos) {
    Charge sent = entry.charges.only();
    if (sent != null
        && nowNanos - sent.sentNanos() > entry.task.options().timeout().toNanos() / 2) {
      stalled(entry, sent, nowNanos);
      recordIfFatal(entry, sent, AvoidedNode.Kind.HANGS);
    }
  }

  private void stalled(PendingTask entry, Charge sent, long nowNanos) {
    overdue(entry, sent);
    ComputationHealth health = streaks.of(entry.task.name());
    if (health != null && isEvidence(entry)) {
      health.stalled(sent.incarnation(), nowNanos);
    }
  }

  /** Returns whether the task's attempt has had no result for a very long time. */
  boolean isStalled(PendingTask entry, long nowNanos) {
    Charge sent = entry.charges.only();
    return sent != null
        && latenessOf(entry.task, sent, nowNanos - sent.sentNanos()) == Lateness.STALLED;
  }

  /** Returns whether the task's attempt is on a worker that has been avoided for some time. */
  boolean isOnOutlier(PendingTask entry, long nowNanos) {
    Charge sent = entry.charges.only();
    ComputationHealth health = streaks.of(entry.task.name());
    return sent != null && health != null && health.isOutlier(sent.incarnation(), nowNanos);
  }

  /**
   * Examines all attempts. It precedes the hedges, so that none goes to a worker that hangs too.
   */
  void sweep(Collection<PendingTask> entries, long nowNanos) {
    for (PendingTask entry : entries) {
      synchronized (entry) {
        Charge sent = entry.charges.only();
        if (sent != null && !entry.machine.isCancelled()) {
          examine(entry, sent, nowNanos);
        }
      }
    }
    hangs.expire(nowNanos);
  }

  private void examine(PendingTask entry, Charge sent, long nowNanos) {
    long ageNanos = nowNanos - sent.sentNanos();
    hedges.predictIfUnknown(entry, sent, ageNanos);
    // In a queue, the attempt may be waiting for the tasks of another submitter.
    boolean queued = windows.hasQueue(sent.incarnation(), entry.task.cost().blocking());
    Lateness lateness = queued ? Lateness.IN_TIME : latenessOf(entry.task, sent, ageNanos);
    ComputationHealth health = streaks.of(entry.task.name());
    if (lateness == Lateness.STALLED) {
      stalled(entry, sent, nowNanos);
      hangs.stalled(entry, sent, nowNanos);
    } else if (lateness == Lateness.OVERDUE
        || (entry.timers.isLate(nowNanos) && !IndependentRetries.applyTo(entry))) {
      overdue(entry, sent);
    } else if (health != null) {
      health.running(sent.incarnation(), sent.sentNanos(), queued, nowNanos);
    }
  }

  private Lateness latenessOf(EncodedTask task, Charge sent, long ageNanos) {
    return ageNanos >= Lateness.MIN_OVERDUE_NANOS
            && costs.isMeasured(task.name(), task.inputBytes(), task.cost())
        ? Lateness.of(ageNanos, hedges.expectedNanos(task, sent))
        : Lateness.IN_TIME;
  }
}

package io.cusinart.core.submission;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.placement.CrashPolicy;
import io.cusinart.core.internal.placement.CrashPolicy.Restriction;
import io.cusinart.core.internal.placement.SubmitterEnvironment;
import io.cusinart.core.internal.placement.WorkerDeath;
import io.cusinart.core.scheduling.NodeView;
import io.cusinart.core.task.Attempt;
import io.cusinart.core.task.TaskStateMachine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;

/**
 * Applies the deaths of supervised workers to the pending tasks, and keeps the {@link CrashPolicy}
 * up to date. Used by the submitter actor only.
 */
final class CrashHandler {

  /** A longer gap between sweeps is a pause of this process, in which it cannot see a restart. */
  private static final long MAX_STEP_NANOS = 2_000_000_000;

  /** An exit status that shows a kill ends a wait sooner, and needs no warning. */
  private static final long WARN_AFTER_NANOS = 500_000_000;

  private final SubmitterEnvironment environment;
  private final PendingTasks.Dependencies dependencies;
  private final Collection<PendingTask> entries;
  private final TaskDriver driver;
  private final CrashRestrictions restrictions;
  private final TaskWarnings warnings;
  private long sweptNanos;

  CrashHandler(
      PendingTasks.Dependencies dependencies,
      Collection<PendingTask> entries,
      TaskDriver driver,
      CrashRestrictions restrictions,
      SubmitterEnvironment environment) {
    this.environment = environment;
    this.sweptNanos = environment.nanoTime();
    this.dependencies = dependencies;
    this.entries = entries;
    this.driver = driver;
    this.restrictions = restrictions;
    this.warnings = new TaskWarnings(dependencies.views(), environment);
  }

  /** Passes the deaths that one input of an ended task has seen to the task that repeats it. */
  static void inheritDeaths(PendingTask next, PendingTask ended, TaskId input) {
    for (PendingTask part : ended.parts()) {
      long offset = input.sequence() - part.id.sequence();
      if (offset >= 0 && offset < part.task.outcomes()) {
        inheritDeaths(next, part, input);
        return;
      }
    }
    synchronized (ended) {
      next.machine.inheritDeaths(ended.machine);
    }
  }

  /** Records a death in the tasks of the worker, and fails the one that has caused it. */
  void workerDied(WorkerDeath death) {
    var lost = new ArrayList<PendingTask>();
    var losses = new HashSet<CrashPolicy.Loss>();
    var unresolved = new HashSet<WorkerDeath>();
    int inputs = 0;
    long ranNanos = 0;
    for (PendingTask entry : entries) {
      synchronized (entry) {
        List<WorkerDeath> earlier = entry.machine.blame().deaths();
        unresolved.addAll(earlier);
        if (entry.machine.mayHaveCaused(death)) {
          lost.add(entry);
          boolean hadSucceeded = restrictions.hasSucceeded(entry, death.incarnation());
          losses.add(new CrashPolicy.Loss(entry.task.name(), hadSucceeded, !earlier.isEmpty()));
          inputs += CrashRestrictions.inputsOf(entry);
          Charge sent = entry.charges.only();
          ranNanos =
              Math.max(ranNanos, sent == null ? 0 : environment.nanoTime() - sent.sentNanos());
        }
      }
    }
    if (!lost.isEmpty()) {
      restrictions.policy().workerDied(death, losses, ranNanos, unresolved);
    }
    for (PendingTask entry : lost) {
      synchronized (entry) {
        if (death.isDueToMachine()) {
          warnings.machineCrashes(entry.task, death);
        }
        if (entry.machine.workerDied(death, inputs == 1 && awaitsEarlierWorker(entry))) {
          restrictions.policy().inputConvicted(entry.task.name(), entry.machine.blame().deaths());
          warnings.causedCrash(entry, death);
          // The rest of the cluster may be too small to confirm these deaths.
          entry
              .machine
              .blame()
              .deaths()
              .forEach(each -> driver.nodeGone(entry, each.incarnation()));
        }
      }
    }
  }

  /**
   * Returns whether a task was repeated before its last worker has returned. Only then can the
   * waiting inputs of other submitters be ruled out as the cause of its second death.
   */
  private static boolean awaitsEarlierWorker(PendingTask entry) {
    return entry.machine.blame().deaths().stream().anyMatch(WorkerDeath::isAwaited);
  }

  /** Lets time pass. Returns the tasks that were split off batches, which must be submitted. */
  List<PendingTask> sweep(long nowNanos) {
    long elapsedNanos = Math.clamp(nowNanos - sweptNanos, 0, MAX_STEP_NANOS);
    sweptNanos = nowNanos;
    CrashPolicy policy = restrictions.policy();
    if (!policy.needsUpdate()) {
      return List.of();
    }
    ClusterViewBuilder views = dependencies.views();
    List<NodeInfo> up =
        views.view().nodes().stream()
            .map(NodeView::info)
            .filter(node -> node.worker() && node.state() == NodeState.UP)
            .toList();
    policy.update(elapsedNanos, up, views::isReady);
    var parts = new ArrayList<PendingTask>();
    for (PendingTask entry : entries) {
      synchronized (entry) {
        parts.addAll(review(entry, policy));
      }
    }
    return parts;
  }

  private List<PendingTask> review(PendingTask entry, CrashPolicy policy) {
    Restriction restriction = restrictions.of(entry);
    if (restriction == Restriction.WAITING && entry.ticket != null) {
      policy
          .findAwaited(restrictions.describe(entry), WARN_AFTER_NANOS)
          .ifPresent(death -> warnings.awaitsRestart(entry, death));
    }
    entry
        .machine
        .takeRiskyAttempts()
        .forEach(each -> driver.revoke(entry, each.number(), each.incarnation()));
    for (Attempt attempt : entry.machine.outstanding()) {
      if (restriction == Restriction.ALONE && attempt.end() == Receipt.End.OPEN) {
        policy.reserve(attempt.node(), entry.lane().depth());
      }
    }
    if (entry.ticket == null || entry.machine.isCancelled()) {
      return List.of();
    }
    if (DispatchQueue.restrictionOf(entry.ticket) != restriction) {
      // The task must not wait behind those to which its earlier restriction still applies.
      driver.applyEvent(entry, TaskStateMachine::retryPlacement);
    } else if (CrashRestrictions.needsSplit(entry, restriction)) {
      return BatchSplitter.separate(entry, dependencies.stateMachines(), environment.nanoTime());
    }
    return List.of();
  }
}

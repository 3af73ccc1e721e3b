package io.cusinart.core.submission;

import io.cusinart.api.NodeId;
import io.cusinart.core.internal.placement.CrashPolicy;
import io.cusinart.core.internal.placement.CrashPolicy.Restriction;
import io.cusinart.core.internal.placement.FailureStreaks;
import io.cusinart.core.internal.placement.SubmitterEnvironment;
import io.cusinart.core.internal.placement.WorkerDeath;
import io.cusinart.core.scheduling.ClusterView;
import io.cusinart.core.scheduling.NodeView;
import io.cusinart.core.scheduling.WorkerWindows;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies the {@link CrashPolicy} to placements. Thread-safe. Methods that take a task need its
 * lock.
 */
final class CrashRestrictions {
  private final SubmitterEnvironment environment;
  private final ClusterViewBuilder views;
  private final WorkerWindows windows;
  private final FailureStreaks failures;
  private volatile CrashPolicy policy = new CrashPolicy();

  CrashRestrictions(
      ClusterViewBuilder views,
      WorkerWindows windows,
      FailureStreaks failures,
      SubmitterEnvironment environment) {
    this.environment = environment;
    this.views = views;
    this.failures = failures;
    this.windows = windows;
  }

  CrashPolicy policy() {
    return policy;
  }

  /** Keeps what the previous incarnation of this submitter has learned. */
  void continueAfter(CrashRestrictions previous) {
    policy = previous.policy;
  }

  /** Returns false for all tasks of a healthy cluster. */
  boolean mayApplyTo(PendingTask entry) {
    return (policy.isActive() || !entry.machine.blame().deaths().isEmpty()) && !entry.immediate;
  }

  Restriction of(PendingTask entry) {
    return mayApplyTo(entry) ? policy.restrictionOf(describe(entry)) : Restriction.NONE;
  }

  CrashPolicy.Task describe(PendingTask entry) {
    // The timeout of a task in a group does not run while it is held.
    boolean urgent = entry.group == null && mustNotWaitOnSuspicion(entry);
    return new CrashPolicy.Task(
        entry.task.name(),
        entry.lane().depth(),
        entry.machine.blame().deaths(),
        entry.machine.isAtLastAttempt(),
        urgent);
  }

  /** Returns whether a worker's process has completed a task of this computation. */
  boolean hasSucceeded(PendingTask entry, long incarnation) {
    return failures.hasSucceeded(entry.task.name(), incarnation);
  }

  /** A task whose timeout runs waits only for an exit status, and for half of that timeout. */
  private boolean mustNotWaitOnSuspicion(PendingTask entry) {
    return !entry.machine.blame().deaths().stream().allMatch(WorkerDeath::isStatusRecorded)
        || entry.deadline.leftNanos(environment.nanoTime())
            < entry.task.options().timeout().toNanos() / 2;
  }

  /** A hedge cannot wait, so it could not keep to a restriction or avoid a reserved worker. */
  boolean allowsHedge(PendingTask entry) {
    return !mayApplyTo(entry) || !(policy.hasReservations() || of(entry).isSuspicion());
  }

  /** Returns whether this is a batch whose elements must be retried as separate tasks. */
  static boolean needsSplit(PendingTask entry, Restriction restriction) {
    return restriction == Restriction.ALONE && inputsOf(entry) > 1;
  }

  /** Returns the number of the task's inputs that have no outcome. */
  static int inputsOf(PendingTask entry) {
    return entry.batch == null ? 1 : entry.batch.pending().count();
  }

  /** Returns a view of those eligible workers that the task may use now. */
  ClusterView narrow(PendingTask entry, ClusterView view, List<NodeView> eligible) {
    Restriction restriction = of(entry);
    int depth = entry.lane().depth();
    List<CrashPolicy.Worker> workers =
        eligible.stream()
            .map(NodeView::info)
            .map(node ->
                new CrashPolicy.Worker(
                    node.id(),
                    hasSucceeded(entry, node.incarnation()),
                    view.self().equals(Optional.of(node.id()))))
            .toList();
    Set<NodeId> allowed =
        policy.select(describe(entry), restriction, workers).stream()
            .map(CrashPolicy.Worker::id)
            .collect(Collectors.toSet());
    boolean alone = restriction == Restriction.ALONE;
    // Only the thread that drains the queue sends such a task, so two never find one worker idle.
    if (alone && (entry.ticket == null || needsSplit(entry, restriction))) {
      return ClusterView.EMPTY;
    }
    return new ClusterView(
        eligible.stream()
            .filter(node -> allowed.contains(node.info().id()))
            .filter(node -> !alone || windows.isEmpty(node.info().incarnation(), depth))
            .toList(),
        view.self());
  }

  /**
   * Returns the memory that an attempt declares. Other submitters retry their lost tasks on the
   * same worker at the same time. A task that runs alone therefore declares half of the heap if
   * that is amply free, so that the worker starts no two of them together.
   */
  long memoryBytesOn(NodeId worker, PendingTask entry) {
    long declared = entry.task.cost().memoryBytes();
    if (of(entry) != Restriction.ALONE || entry.machine.blame().diedOfHeap()) {
      return declared;
    }
    return views
        .view()
        .find(worker)
        .flatMap(NodeView::load)
        .filter(load -> load.heapUsedBytes() < load.heapMaxBytes() / 3)
        .map(load -> Math.max(declared, load.heapMaxBytes() / 2))
        .orElse(declared);
  }
}

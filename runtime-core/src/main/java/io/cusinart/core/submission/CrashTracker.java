package io.cusinart.core.submission;

import static java.util.Objects.requireNonNullElse;
import static java.util.function.Predicate.not;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.protocol.context.IsolationHeaders.Suspected;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.scheduling.NodeView;
import io.cusinart.core.submission.task.PoisonTaskGuard;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which attempts run in a child JVM: all of a job or computation that <i>crashes</i>. The
 * death of one worker is no evidence of that, because most deaths are kills and lost machines. The
 * evidence is a worker that has named a task while it crashed, or two workers that have died with
 * the same task. Thread-safe. Methods that take a task need its lock.
 */
final class CrashTracker {
  /** A job keeps its evidence until it ends, and a computation for this long after the latest. */
  private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Map<String, Long> crashNanosByComputation = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> deathNanos = new ConcurrentHashMap<>();
  private final ClusterViewBuilder views;
  private final FailureStreaks streaks;
  private final TaskWarnings warnings;

  CrashTracker(ClusterViewBuilder views, FailureStreaks streaks, SubmitterEnvironment environment) {
    this.views = views;
    this.streaks = streaks;
    this.warnings = new TaskWarnings(views, environment);
  }

  /** Keeps what the previous incarnation of this submitter has learned. */
  void continueAfter(CrashTracker previous) {
    crashNanosByComputation.putAll(previous.crashNanosByComputation);
  }

  /** Returns the origin of the task's next attempt, with a mark if that belongs in a child JVM. */
  @Nullable Origin mark(PendingTask entry, @Nullable Origin origin) {
    Suspected reason = reasonOf(entry);
    if (reason == null || !mayChooseJvm(entry)) {
      return origin;
    }
    warnings.movesToChildren(entry.task);
    entry.sentAsSuspect = true;
    Origin base = requireNonNullElse(origin, Origin.NONE);
    return base.withHeaders(reason.addTo(base.headers()));
  }

  private @Nullable Suspected reasonOf(PendingTask entry) {
    PoisonTaskGuard blame = entry.machine.blame();
    if (blame.needsChildJvm()) {
      return Suspected.REQUIRED;
    }
    if (!isCrashing(entry) || blame.needsWorker()) {
      return null;
    }
    return entry.machine.isRepeatable() ? Suspected.ALL : Suspected.ONCE;
  }

  /** A broadcast is meant for the workers themselves. */
  private static boolean mayChooseJvm(PendingTask entry) {
    Origin origin = requireNonNullElse(entry.task.origin(), Origin.NONE);
    return !entry.immediate && IsolationHeaders.maySuspect(origin.headers());
  }

  /**
   * Returns the workers that a lost task or one that has ended a child avoids, since a machine with
   * a broken library crashes again after its restart. After two attempts, it also avoids those that
   * have completed no task of its computation, or have died lately. At least one eligible worker
   * remains.
   */
  Set<Long> avoidedBy(PendingTask entry, Set<Long> avoid, List<NodeView> eligible) {
    List<NodeId> tried = entry.machine.receipt().stream().map(Receipt.Attempt::node).toList();
    List<NodeInfo> all = eligible.stream().map(NodeView::info).toList();
    List<NodeInfo> best = prefer(all, each -> !tried.contains(each.id()));
    if (entry.machine.startedOrLost() > 1) {
      best = prefer(best, each -> streaks.hasSucceeded(entry.task.name(), each.incarnation()));
      best = prefer(best, each -> !deathNanos.containsKey(each.id()));
    }
    var avoided = new HashSet<>(avoid);
    all.stream().filter(not(best::contains)).forEach(each -> avoided.add(each.incarnation()));
    return avoided;
  }

  private static List<NodeInfo> prefer(List<NodeInfo> nodes, Predicate<NodeInfo> test) {
    return nodes.stream().anyMatch(test) ? nodes.stream().filter(test).toList() : nodes;
  }

  private boolean isCrashing(PendingTask entry) {
    return (entry.group != null && entry.group.crashes)
        || (!crashNanosByComputation.isEmpty()
            && crashNanosByComputation.containsKey(entry.task.name()));
  }

  /** Handles the note of a progress report, by which a worker may announce its own end. */
  void noteReported(PendingTask entry, long incarnation, String note) {
    if (note.equals(FailureKind.CRASH_NOTE)) {
      recordCrash(entry);
    } else if (note.equals(FailureKind.EXIT_NOTE)) {
      // Any thread may have called System.exit, so all running tasks get this note.
      synchronized (entry) {
        recordDeath(entry, incarnation);
      }
    }
  }

  /** Records the end of a worker's process, before that node is suspected or gone. */
  void workerDied(PendingTask entry, long incarnation) {
    if (entry.machine.workerDied(incarnation)) {
      recordDeath(entry, incarnation);
      entry.machine.outstanding().stream()
          .filter(each -> each.incarnation() == incarnation)
          .forEach(each -> deathNanos.put(each.node(), streaks.nowNanos()));
    }
  }

  private void recordDeath(PendingTask entry, long incarnation) {
    entry.machine.blame().recordDeath(incarnation, views.hasChildJvms() && mayChooseJvm(entry));
    if (entry.machine.blame().needsChildJvm()) {
      recordCrash(entry);
    }
  }

  /**
   * Records the failure of a task or element, and returns its delay. An input that has crashed a
   * child JVM is tried on another worker, unless it has ended a JVM before and this worker has
   * completed other inputs. That tells a bad input from a machine with a broken library.
   */
  long inputFailed(PendingTask entry, long incarnation, String exception, long delayNanos) {
    if (!entry.sentAsSuspect || !FailureKind.isEndOfChild(exception)) {
      return delayNanos;
    }
    recordCrash(entry);
    boolean proven =
        entry.machine.startedOrLost() > 1 && streaks.hasSucceeded(entry.task.name(), incarnation);
    return proven || delayNanos > 0 || exception.equals(OutOfMemoryError.class.getName())
        ? delayNanos
        : FailureKind.encodeNodeFault();
  }

  private void recordCrash(PendingTask entry) {
    if (entry.group != null && entry.group.isMap()) {
      entry.group.crashes = true;
    }
    crashNanosByComputation.put(entry.task.name(), streaks.nowNanos());
  }

  /** A task that has provably filled the heap is given up after one death. */
  void taskEnded(PendingTask entry, TaskOutcome outcome) {
    if (outcome instanceof TaskOutcome.Failed(RuntimeFailure.NodesDied _)
        && entry.machine.mayHaveKilledNode()) {
      recordCrash(entry);
    }
  }

  /** Forgets old deaths, and the computations without recent evidence. */
  void sweep(long nowNanos) {
    crashNanosByComputation.values().removeIf(each -> nowNanos - each >= MEMORY_NANOS);
    deathNanos.values().removeIf(each -> nowNanos - each >= MEMORY_NANOS);
  }
}

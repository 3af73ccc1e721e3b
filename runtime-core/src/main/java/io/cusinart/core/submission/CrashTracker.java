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
import io.cusinart.core.submission.placement.CrashEvidence;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.scheduling.NodeView;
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
 * Decides which attempts a worker should run in a child JVM: those of a task that was lost with a
 * worker, and all of a job or computation against which there is {@link CrashEvidence}.
 * Thread-safe. Methods that take a task need its lock.
 */
final class CrashTracker {
  /** A job keeps its evidence until it ends, and a computation for this long after the latest. */
  private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(10);

  private record Remembered(CrashEvidence evidence, long nanos) {}

  private final Map<String, Remembered> computations = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> deathNanos = new ConcurrentHashMap<>();
  private final FailureStreaks streaks;
  private final TaskWarnings warnings;

  CrashTracker(ClusterViewBuilder views, FailureStreaks streaks, SubmitterEnvironment environment) {
    this.streaks = streaks;
    this.warnings = new TaskWarnings(views, environment);
  }

  /** Keeps what the previous incarnation of this submitter has learned. */
  void continueAfter(CrashTracker previous) {
    computations.putAll(previous.computations);
  }

  /** Returns the origin of the task's next attempt, with a mark if that belongs in a child JVM. */
  @Nullable Origin mark(PendingTask entry, int attempt, @Nullable Origin origin) {
    boolean repeatable = entry.machine.isRepeatable();
    boolean crashing = isCrashing(entry);
    entry.machine.blame().recordLossIf(attempt > 1 && entry.machine.mayHaveKilledNode());
    boolean suspected = crashing || (repeatable && entry.machine.blame().wasLost());
    // A broadcast is meant for the workers themselves.
    if (!suspected || entry.immediate) {
      return origin;
    }
    if (crashing) {
      warnings.movesToChildren(entry.task);
    }
    Suspected reason = !repeatable ? Suspected.ONCE : crashing ? Suspected.ALL : Suspected.LOST;
    Origin base = requireNonNullElse(origin, Origin.NONE);
    entry.sentAsSuspect = IsolationHeaders.maySuspect(base.headers());
    return entry.sentAsSuspect ? base.withHeaders(reason.addTo(base.headers())) : origin;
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
    if (entry.group != null && entry.group.crashes.isSufficient()) {
      return true;
    }
    Remembered known = computations.isEmpty() ? null : computations.get(entry.task.name());
    return known != null && known.evidence().isSufficient();
  }

  private CrashEvidence evidenceOfComputation(PendingTask entry) {
    long now = streaks.nowNanos();
    return computations
        .merge(
            entry.task.name(),
            new Remembered(new CrashEvidence(), now),
            (earlier, _) -> new Remembered(earlier.evidence(), now))
        .evidence();
  }

  /** Deaths count for each job, so that two jobs may each lose a worker to a kill. */
  private CrashEvidence evidenceOf(PendingTask entry) {
    TaskGroup job = entry.group;
    return job != null && job.isMap() ? job.crashes : evidenceOfComputation(entry);
  }

  /** Records the end of a worker's process, before that node is suspected or gone. */
  void workerDied(PendingTask entry, long incarnation) {
    if (entry.machine.workerDied(incarnation)) {
      entry.machine.blame().recordLossIf(true);
      evidenceOf(entry).recordLoss(incarnation, entry.id);
      entry.machine.outstanding().stream()
          .filter(each -> each.incarnation() == incarnation)
          .forEach(each -> deathNanos.put(each.node(), streaks.nowNanos()));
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
    evidenceOf(entry).recordCrash();
    evidenceOfComputation(entry).recordCrash();
  }

  void taskEnded(PendingTask entry, TaskOutcome outcome) {
    if (outcome instanceof TaskOutcome.Failed(RuntimeFailure.NodesDied _)
        && entry.machine.mayHaveKilledNode()) {
      recordCrash(entry);
    } else if (entry.machine.blame().wasLost() && !(outcome instanceof TaskOutcome.Unknown)) {
      evidenceOf(entry).recordOutcome(entry.id);
    }
  }

  /** Forgets old deaths, and the computations without recent evidence. */
  void sweep(long nowNanos) {
    computations.values().removeIf(each -> nowNanos - each.nanos() >= MEMORY_NANOS);
    deathNanos.values().removeIf(each -> nowNanos - each >= MEMORY_NANOS);
  }
}

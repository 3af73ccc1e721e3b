package io.cusinart.core.submission.scheduling;

import io.cusinart.core.submission.placement.AvoidedNode;
import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.placement.ComputationHealth.Probe;
import io.cusinart.core.submission.placement.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Removes the workers on which a computation fails from the candidates of one placement. Not
 * thread-safe.
 *
 * <p>A worker is avoided only if another candidate has a better {@link Standing}, so there is
 * always one left. The task then waits for the better ones, unless it serves as a probe.
 */
final class Avoidance {

  /** The avoided workers whose probe is due, and the workers for which the task may wait. */
  record Selection(Candidates probed, Candidates allowed) {}

  private static final Candidates NONE = new Candidates(List.of(), false);

  private final ComputationHealth health;
  private final Candidates drawn;
  private final boolean sample;
  private final Probe kind;
  private final long nowNanos;

  /** The standing of each drawn node, in their order. */
  private final Standing[] standings;

  private final Standing best;

  /**
   * Judges the candidates.
   *
   * @param sample true if other workers, which may be healthy, are tried next
   */
  Avoidance(
      ComputationHealth health,
      TaskRequest request,
      Candidates drawn,
      boolean sample,
      long nowNanos) {
    this.health = health;
    this.drawn = drawn;
    this.sample = sample;
    this.nowNanos = nowNanos;
    Probe first = request.elements() > 1 ? Probe.BATCH : Probe.TASK;
    this.kind = request.excluded().tried().isEmpty() ? first : Probe.RETRY;
    Standing lowest = sample ? Standing.HEALTHY : Standing.BROKEN;
    this.standings = new Standing[drawn.nodes().size()];
    for (int i = 0; i < standings.length; i++) {
      standings[i] = health.standing(idOf(drawn.nodes().get(i)));
      lowest = standings[i].compareTo(lowest) < 0 ? standings[i] : lowest;
    }
    this.best = lowest;
  }

  private static long idOf(NodeView node) {
    return node.info().incarnation();
  }

  private boolean isAvoided(Standing standing) {
    return standing.isAvoided(best, kind == Probe.RETRY);
  }

  private List<NodeView> nodesWith(Predicate<Standing> test) {
    var nodes = new ArrayList<NodeView>();
    for (int i = 0; i < standings.length; i++) {
      if (test.test(standings[i])) {
        nodes.add(drawn.nodes().get(i));
      }
    }
    return nodes;
  }

  /** Returns the candidates of an attempt that never waits and is no probe, such as a hedge. */
  Candidates safest() {
    return without(this::isAvoided).preferring(node -> health.streakOf(idOf(node)).isEmpty());
  }

  /** Returns the candidates of a task that may be held, and whose job ends at these faults. */
  Selection select(Predicate<NodeView> hasCapacity, Set<AvoidedNode.Kind> fatal) {
    Candidates allowed = without(this::isAvoided);
    List<NodeView> avoided = nodesWith(this::isAvoided);
    if (avoided.isEmpty()) {
      return new Selection(NONE, allowed);
    }
    boolean free = allowed.nodes().stream().anyMatch(hasCapacity);
    boolean waits = !free && !sample;
    if (free) {
      health.endWait(nowNanos);
    } else if (waits && !keepWaiting(allowed)) {
      allowed = without(Standing.BROKEN::equals);
      avoided = nodesWith(Standing.BROKEN::equals);
    }
    List<NodeView> due =
        avoided.stream()
            .filter(node -> health.isProbeDue(idOf(node), kind, waits, nowNanos))
            .filter(node -> health.isWorthTheRisk(idOf(node), fatal, nowNanos))
            .filter(hasCapacity)
            .toList();
    return new Selection(new Candidates(due, drawn.retried()), allowed);
  }

  private boolean keepWaiting(Candidates allowed) {
    int unproven = nodesWith(each -> each != Standing.BROKEN && isAvoided(each)).size();
    List<Long> busy = allowed.nodes().stream().map(Avoidance::idOf).toList();
    return health.keepWaiting(busy, unproven, nowNanos);
  }

  private Candidates without(Predicate<Standing> vetoed) {
    List<AvoidedNode> reasons =
        sample && kind != Probe.RETRY
            ? health.describeSuspects(Candidates.LARGEST_SAMPLE)
            : nodesWith(vetoed).stream()
                .limit(Candidates.LARGEST_SAMPLE)
                .flatMap(node -> health.streakOf(idOf(node)).stream())
                .toList();
    return new Candidates(nodesWith(vetoed.negate()), drawn.retried(), drawn.busy(), reasons);
  }
}

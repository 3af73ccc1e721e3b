package io.cusinart.core.scheduling;

import io.cusinart.core.internal.placement.AvoidedNode;
import io.cusinart.core.internal.placement.ComputationHealth;
import io.cusinart.core.internal.placement.ComputationHealth.Probe;
import io.cusinart.core.internal.placement.Standing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private final Map<Long, Standing> unhealthy = new HashMap<>();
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
    for (NodeView node : drawn.nodes()) {
      Standing standing = health.standing(idOf(node));
      lowest = standing.compareTo(lowest) < 0 ? standing : lowest;
      if (standing != Standing.HEALTHY) {
        unhealthy.put(idOf(node), standing);
      }
    }
    this.best = lowest;
  }

  private static long idOf(NodeView node) {
    return node.info().incarnation();
  }

  private boolean isAvoided(NodeView node) {
    return unhealthy
        .getOrDefault(idOf(node), Standing.HEALTHY)
        .isAvoided(best, kind == Probe.RETRY);
  }

  private boolean isBroken(NodeView node) {
    return unhealthy.get(idOf(node)) == Standing.BROKEN;
  }

  /** Returns the candidates of an attempt that never waits and is no probe, such as a hedge. */
  Candidates safest() {
    return without(this::isAvoided).preferring(node -> health.streakOf(idOf(node)).isEmpty());
  }

  /** Returns the candidates of a task that may be held. */
  Selection select(Predicate<NodeView> hasCapacity) {
    Candidates allowed = without(this::isAvoided);
    List<NodeView> avoided = drawn.nodes().stream().filter(this::isAvoided).toList();
    if (avoided.isEmpty()) {
      return new Selection(NONE, allowed);
    }
    boolean free = allowed.nodes().stream().anyMatch(hasCapacity);
    boolean waits = !free && !sample;
    if (free) {
      health.endWait(nowNanos);
    } else if (waits && !keepWaiting(allowed, avoided)) {
      allowed = without(this::isBroken);
      avoided = avoided.stream().filter(this::isBroken).toList();
    }
    List<NodeView> due =
        avoided.stream()
            .filter(node -> health.isProbeDue(idOf(node), kind, waits, nowNanos))
            .filter(hasCapacity)
            .toList();
    return new Selection(new Candidates(due, drawn.retried()), allowed);
  }

  private boolean keepWaiting(Candidates allowed, List<NodeView> avoided) {
    int unproven = (int) avoided.stream().filter(node -> !isBroken(node)).count();
    List<Long> busy = allowed.nodes().stream().map(Avoidance::idOf).toList();
    return health.keepWaiting(busy, unproven, nowNanos);
  }

  private Candidates without(Predicate<NodeView> vetoed) {
    var kept = new ArrayList<NodeView>();
    var reasons = new ArrayList<AvoidedNode>();
    for (NodeView node : drawn.nodes()) {
      if (!vetoed.test(node)) {
        kept.add(node);
      } else if (reasons.size() < Candidates.LARGEST_SAMPLE) {
        health.streakOf(idOf(node)).ifPresent(reasons::add);
      }
    }
    if (sample) {
      reasons.addAll(health.describeSuspects(Candidates.LARGEST_SAMPLE - reasons.size()));
    }
    return new Candidates(kept, drawn.retried(), drawn.busy(), reasons);
  }
}

package io.cusinart.core.execution;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.support.heap.HeapGauge.Reading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the tasks that declare memory start on a worker. Pure; not thread-safe.
 *
 * <p>A task holds a reservation while it runs. Another one starts if it fits beside the
 * reservations and the <i>baseline</i>, which is the heap in use apart from them, and also beside
 * the measured heap. The others wait in the order of their arrival, so that small tasks do not
 * starve a large one. A measurement includes garbage, so the ledger asks for a collection if that
 * could let a task start, and rejects a task only if it does not fit after a collection during
 * which no other task ran.
 *
 * <p>Nested tasks do not deadlock. Deeper tasks are first in line, and if all reservations belong
 * to shallower tasks that wait for tasks, only the measured heap counts. The deepest waiting task
 * therefore waits only for tasks that can end without it, and then starts or is rejected.
 */
final class MemoryLedger<E> {

  /** Reservations leave this part of the heap to the collector and to the node itself. */
  private static final int HEADROOM_PARTS = 16;

  /**
   * A task that declares more than this part of the heap does not rely on the estimate that young
   * objects are garbage. For smaller tasks, certainty is not worth a full collection.
   */
  private static final int LARGE_TASK_PARTS = 4;

  /** A collection that found too little room is not repeated for this multiple of its duration. */
  private static final int REST_FACTOR = 20;

  /** The multiple for a worker on which no other task runs. */
  private static final int IDLE_REST_FACTOR = 4;

  private static final long MIN_REST_NANOS = 1_000_000_000;

  /** The declared memory of a task, and its depth of nesting. */
  record Claim(long bytes, int depth) {}

  /**
   * The state of the worker's tasks, including those that declare no memory.
   *
   * @param parents the running tasks that wait for tasks of their own, with their depths
   * @param computing whether any other task runs
   * @param ended number of tasks that have ended so far
   */
  record Activity<E>(Map<E, Integer> parents, boolean computing, long ended) {

    /** Tests if some task runs that can end without a task of this depth having run. */
    boolean isIndependentOf(int depth) {
      return computing || parents.values().stream().anyMatch(each -> each >= depth);
    }
  }

  /**
   * The result of a review.
   *
   * @param rejected tasks that no longer wait, because the heap has no room for them
   * @param collect whether to collect garbage and call {@link #reviewAfterCollection}
   */
  record Verdict<E>(List<E> rejected, boolean collect) {}

  private record FullCollection(
      long liveBytes, long reservedBytes, long endedTasks, long endNanos, long durationNanos) {}

  private enum Step {
    START,
    REJECT,
    COLLECT,
    WAIT,
    /** The task waits for memory that is not reserved, which later tasks cannot delay. */
    WAIT_ASIDE
  }

  private final long maxBytes;
  private final Map<E, Claim> holders = new HashMap<>();
  private final Map<E, Claim> waiting = new LinkedHashMap<>();
  private long reservedBytes;
  private long baselineBytes;

  /** The baseline without the garbage that has accumulated since the latest collection. */
  private long collectedBaselineBytes;

  private @Nullable FullCollection latest;

  /** Creates the ledger of a heap with this limit. */
  MemoryLedger(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns whether the task holds a reservation now. If not, it waits for a review. */
  boolean reserve(E task, Claim claim, Reading heap) {
    if (holders.containsKey(task)) {
      return true;
    }
    updateBaseline(heap);
    if (waiting.isEmpty() && fitsBesideReservations(claim, usedBytes(claim, heap))) {
      hold(task, claim);
      return true;
    }
    waiting.put(task, claim);
    return false;
  }

  /** Forgets a task that has ended or no longer waits. Idempotent. */
  void release(E task) {
    waiting.remove(task);
    Claim held = holders.remove(task);
    reservedBytes -= held == null ? 0 : held.bytes();
  }

  /** Returns the tasks that hold a reservation. */
  List<E> holders() {
    return List.copyOf(holders.keySet());
  }

  /** Tests if any task waits for memory. */
  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Gives reservations to the waiting tasks that may start now. */
  Verdict<E> review(Reading heap, Activity<E> activity, long nowNanos) {
    updateBaseline(heap);
    var line = new ArrayList<>(waiting.keySet());
    line.sort(Comparator.comparingInt(task -> -claimOf(task).depth()));
    var rejected = new ArrayList<E>();
    long startedBytes = 0;
    for (E task : line) {
      Claim claim = claimOf(task);
      Step step = stepOf(claim, usedBytes(claim, heap) + startedBytes, activity, nowNanos);
      switch (step) {
        case START -> {
          waiting.remove(task);
          hold(task, claim);
          startedBytes += claim.bytes();
        }
        case REJECT -> {
          waiting.remove(task);
          rejected.add(task);
        }
        case COLLECT, WAIT -> {
          return new Verdict<>(rejected, step == Step.COLLECT);
        }
        case WAIT_ASIDE -> {}
      }
    }
    return new Verdict<>(rejected, false);
  }

  /**
   * Reviews the waiting tasks after a full collection.
   *
   * @param before the activity before the collection
   */
  Verdict<E> reviewAfterCollection(
      long liveBytes, Activity<E> before, long startNanos, long endNanos) {
    baselineBytes = Math.clamp(baselineBytes, liveBytes - reservedBytes, liveBytes);
    collectedBaselineBytes = baselineBytes;
    latest =
        new FullCollection(
            liveBytes, reservedBytes, before.ended(), endNanos, endNanos - startNanos);
    return review(new Reading(liveBytes, liveBytes), before, endNanos);
  }

  private Step stepOf(Claim claim, long usedBytes, Activity<E> activity, long nowNanos) {
    if (claim.bytes() > maxBytes) {
      return Step.REJECT;
    }
    if (fitsBesideReservations(claim, usedBytes)) {
      return Step.START;
    }
    if (mayWaitForHolder(claim, activity)) {
      return fits(claim, collectedBaselineBytes + reservedBytes) ? Step.COLLECT : Step.WAIT;
    }
    return claim.bytes() <= maxBytes - usedBytes
        ? Step.START
        : stepOnFullHeap(claim, activity, nowNanos);
  }

  /** Decides about a task that does not fit, although no reservation will end before it does. */
  private Step stepOnFullHeap(Claim claim, Activity<E> activity, long nowNanos) {
    FullCollection last = latest;
    if (last == null
        || claim.bytes() <= maxBytes - last.liveBytes()
        || reservedBytes < last.reservedBytes()) {
      return Step.COLLECT;
    }
    long ageNanos = nowNanos - last.endNanos();
    if (ageNanos >= Math.max(MIN_REST_NANOS, REST_FACTOR * last.durationNanos())) {
      return Step.COLLECT;
    }
    if (activity.isIndependentOf(claim.depth())) {
      return Step.WAIT_ASIDE;
    }
    if (activity.ended() == last.endedTasks()) {
      return Step.REJECT;
    }
    return ageNanos >= IDLE_REST_FACTOR * last.durationNanos() ? Step.COLLECT : Step.WAIT;
  }

  /** Tests if some reservation will end without a task of this depth having run. */
  private boolean mayWaitForHolder(Claim claim, Activity<E> activity) {
    return holders.entrySet().stream()
        .anyMatch(each ->
            each.getValue().depth() >= claim.depth()
                || !activity.parents().containsKey(each.getKey()));
  }

  private boolean fitsBesideReservations(Claim claim, long usedBytes) {
    return fits(claim, Math.max(baselineBytes + reservedBytes, usedBytes));
  }

  private boolean fits(Claim claim, long takenBytes) {
    return claim.bytes() <= maxBytes - maxBytes / HEADROOM_PARTS - takenBytes;
  }

  private long usedBytes(Claim claim, Reading heap) {
    return claim.bytes() > maxBytes / LARGE_TASK_PARTS ? heap.occupiedBytes() : heap.usedBytes();
  }

  /** While tasks hold reservations, a measurement is only an upper bound of the baseline. */
  private void updateBaseline(Reading heap) {
    baselineBytes =
        holders.isEmpty() ? heap.usedBytes() : Math.min(baselineBytes, heap.usedBytes());
    collectedBaselineBytes = Math.min(collectedBaselineBytes, baselineBytes);
  }

  private void hold(E task, Claim claim) {
    holders.put(task, claim);
    reservedBytes += claim.bytes();
  }

  private Claim claimOf(E task) {
    return requireNonNull(waiting.get(task));
  }
}

package io.cusinart.core.submission;

import io.cusinart.api.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Limits the tasks of one job on the workers that have returned one, because their heap has no room
 * for a further copy of its captures. Thread-safe.
 *
 * <p>Each attempt that ends on such a worker leaves a copy, and earns the credit for one task. A
 * return earns none, so the number of tasks there settles at the number of copies. Room can also
 * appear otherwise, as when another job ends. The worker therefore gets trial tasks at growing
 * intervals, and their number doubles while none of them returns.
 */
final class CopyCredits {

  /** The result of a batch can arrive just before its copy is free, so the first trial is soon. */
  private static final long MIN_INTERVAL_NANOS = 10_000_000;

  private static final long MAX_INTERVAL_NANOS = 500_000_000;

  /** A worker that has returned no task for this long is no longer limited. */
  private static final long MEMORY_NANOS = 5_000_000_000L;

  /** The recomputations of shared results are in one group, whatever their computations. */
  private record Place(String computation, long incarnation) {}

  private static final class Limit {
    final Set<TaskId> sentOnTrial = new HashSet<>();
    int earned;
    int trials;
    int nextTrials;
    long intervalNanos;
    long trialDueNanos;
    long returnedNanos;

    boolean hasCredit(long nowNanos) {
      if (earned + trials == 0 && nowNanos - trialDueNanos >= 0) {
        trials = nextTrials;
        nextTrials *= 2;
        scheduleTrial(Math.min(2 * intervalNanos, MAX_INTERVAL_NANOS), nowNanos);
      }
      return earned + trials > 0;
    }

    void scheduleTrial(long afterNanos, long nowNanos) {
      intervalNanos = afterNanos;
      trialDueNanos = nowNanos + afterNanos;
    }
  }

  private final Map<Place, Limit> limits = new HashMap<>();

  private static Place placeOf(PendingTask entry, long incarnation) {
    return new Place(entry.task.name(), incarnation);
  }

  /** Records that a worker has returned a task for lack of a copy. */
  synchronized void returned(PendingTask entry, long incarnation, long nowNanos) {
    Limit limit = limits.computeIfAbsent(placeOf(entry, incarnation), _ -> new Limit());
    limit.returnedNanos = nowNanos;
    limit.trials = 0;
    limit.nextTrials = 1;
    if (!limit.sentOnTrial.remove(entry.id)) {
      limit.scheduleTrial(MIN_INTERVAL_NANOS, nowNanos);
    }
  }

  /** Tests if the task may be sent to a worker now. */
  synchronized boolean allows(PendingTask entry, long incarnation, long nowNanos) {
    Place place = placeOf(entry, incarnation);
    Limit limit = limits.get(place);
    if (limit != null && nowNanos - limit.returnedNanos >= MEMORY_NANOS) {
      limits.remove(place);
      return true;
    }
    return limit == null || limit.hasCredit(nowNanos);
  }

  /** Takes the credit for an attempt. A hedge may be sent without one. */
  synchronized void sent(PendingTask entry, long incarnation) {
    Limit limit = limits.get(placeOf(entry, incarnation));
    if (limit != null && limit.earned > 0) {
      limit.earned--;
    } else if (limit != null && limit.trials > 0) {
      limit.trials--;
      limit.sentOnTrial.add(entry.id);
    }
  }

  /** Records that an attempt has ended, and no longer uses a copy. */
  synchronized void ended(PendingTask entry, long incarnation) {
    Limit limit = limits.get(placeOf(entry, incarnation));
    if (limit != null) {
      limit.earned++;
      limit.sentOnTrial.remove(entry.id);
    }
  }
}

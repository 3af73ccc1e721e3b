package io.cusinart.core.submission.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The results of one computation on each worker, since its first failure. Thread-safe.
 *
 * <p>Attempts are ordered by the time at which they were sent, which is the order of their inputs.
 * Failures usually return much sooner than successes, so the order of replies would mislead.
 */
public final class ComputationHealth {

  private static final long NEVER = Long.MIN_VALUE;
  private static final int SUCCESSES_TO_FORGET = 4_096;
  private static final long PATIENCE_NANOS = 2_000_000_000;
  private static final long MAX_PATIENCE_NANOS = 10_000_000_000L;
  private static final long RUNNING_NANOS = 1_000_000_000;
  private static final long LISTED_NANOS = 30_000_000_000L;
  private static final long SINGLE_TASK_INTERVAL_NANOS = 100_000_000;

  /** The kinds of tasks, with the time by which a probe must be overdue to be one of them. */
  public enum Probe {
    /** The first attempt of a single task. */
    TASK(0),
    /** A batch, which risks many inputs. */
    BATCH(1_000_000_000),
    /** A later attempt, which may be the last. */
    RETRY(Streak.MAX_INTERVAL_NANOS);

    private final long delayNanos;

    Probe(long delayNanos) {
      this.delayNanos = delayNanos;
    }
  }

  private final String computation;
  private final Map<Long, Streak> streaks = new HashMap<>();
  private final Map<Long, Long> succeededSentNanos = new HashMap<>();
  private final Map<Long, Long> seenRunningNanos = new HashMap<>();
  private final FailureTolerance tolerance = new FailureTolerance();
  private long successes;
  private long successesAtFailure;
  private long latestSucceededSentNanos = NEVER;
  private long waitingSinceNanos = NEVER;
  private long nextSingleTaskNanos = NEVER;
  private volatile long usedNanos;
  private volatile boolean hasStreaks;

  ComputationHealth(String computation) {
    this.computation = computation;
  }

  synchronized void failed(long incarnation, String exception, long sentNanos, long nowNanos) {
    usedNanos = nowNanos;
    successesAtFailure = successes;
    if (sentNanos >= succeededSentNanos.getOrDefault(incarnation, NEVER)) {
      streaks
          .computeIfAbsent(incarnation, _ -> new Streak(sentNanos, nowNanos, successes))
          .add(exception, sentNanos, nowNanos);
      hasStreaks = true;
    }
  }

  /** Records a success. Returns whether the failures are so long ago that they can be forgotten. */
  synchronized boolean succeeded(long incarnation, long sentNanos) {
    Streak streak = streaks.get(incarnation);
    if (streak == null || streak.isEndedBy(sentNanos)) {
      successes++;
      streaks.remove(incarnation);
      hasStreaks = !streaks.isEmpty();
      tolerance.succeeded(incarnation, streak == null ? 0 : streak.badInputs());
      succeededSentNanos.merge(incarnation, sentNanos, Math::max);
      latestSucceededSentNanos = Math.max(latestSucceededSentNanos, sentNanos);
      waitingSinceNanos = NEVER;
    }
    return !hasStreaks && successes - successesAtFailure >= SUCCESSES_TO_FORGET;
  }

  /** Records that an attempt is unanswered but not overdue. It may still be {@code queued}. */
  public synchronized void running(
      long incarnation, long sentNanos, boolean queued, long nowNanos) {
    usedNanos = nowNanos;
    seenRunningNanos.put(incarnation, nowNanos);
    Streak streak = streaks.get(incarnation);
    if (streak != null && !queued && streak.isOutlastedBy(sentNanos, nowNanos)) {
      var _ = succeeded(incarnation, sentNanos);
    }
  }

  /** Records that an overdue attempt has had no result for a very long time. */
  public synchronized void stalled(long incarnation, long nowNanos) {
    usedNanos = nowNanos;
    Streak streak = streaks.get(incarnation);
    if (streak != null) {
      streak.markStalled();
    }
  }

  /** Returns the evidence against a worker. */
  public synchronized Standing standing(long incarnation) {
    Streak streak = streaks.get(incarnation);
    return streak == null ? Standing.HEALTHY : streak.standing(tolerance.on(incarnation));
  }

  /** Describes the streak of a worker, if its last attempt has failed or is overdue. */
  public synchronized Optional<AvoidedNode> streakOf(long incarnation) {
    return Optional.ofNullable(streaks.get(incarnation))
        .map(streak -> streak.describe(incarnation, computation));
  }

  /** Returns the workers that first attempts avoid if a healthy one is eligible. */
  public synchronized Set<Long> suspects() {
    return streaks.keySet().stream().filter(this::isSuspect).collect(Collectors.toSet());
  }

  /** Describes at most this many of the {@link #suspects}. */
  public synchronized List<AvoidedNode> describeSuspects(int limit) {
    return streaks.entrySet().stream()
        .filter(each -> isSuspect(each.getKey()))
        .limit(limit)
        .map(each -> each.getValue().describe(each.getKey(), computation))
        .toList();
  }

  /** Returns whether a worker is one of the {@link #suspects}. */
  public synchronized boolean isSuspect(long incarnation) {
    return standing(incarnation).isAvoided(Standing.HEALTHY, false);
  }

  /**
   * Returns whether an avoided worker should get a task now, to find out if it works again.
   *
   * @param needed true if the task would otherwise wait
   */
  public synchronized boolean isProbeDue(
      long incarnation, Probe kind, boolean needed, long nowNanos) {
    Streak streak = streaks.get(incarnation);
    return streak != null
        && (needed || (kind != Probe.RETRY && streak.hasProbeBudget(successes)))
        && (streak.hasIntervalPassed(nowNanos - kind.delayNanos)
            || (kind == Probe.TASK && streak.awaitsFirstProbe(latestSucceededSentNanos)));
  }

  /** Returns whether a task may be a probe, although these faults would end its whole job. */
  public synchronized boolean isWorthTheRisk(
      long incarnation, Set<AvoidedNode.Kind> fatal, long nowNanos) {
    Streak streak = streaks.get(incarnation);
    return streak == null
        || !fatal.contains(streak.kind())
        || streak.allowsFatalProbe(latestSucceededSentNanos, nowNanos);
  }

  /** Records that the latest failure on a worker has ended a whole job. */
  public synchronized void jobEnded(long incarnation, long nowNanos) {
    Streak streak = streaks.get(incarnation);
    if (streak != null) {
      streak.jobEnded(nowNanos);
    }
  }

  /** Records a probe, and lengthens the time until the next one. */
  public synchronized void probeSent(long incarnation, long nowNanos) {
    Streak streak = streaks.get(incarnation);
    if (streak != null) {
      streak.probeSent(nowNanos, successes, latestSucceededSentNanos);
    }
  }

  /** Returns whether a job should send its next input alone, so that it can serve as a probe. */
  public synchronized boolean claimSingleTask(long nowNanos) {
    boolean wanted =
        nowNanos >= nextSingleTaskNanos
            && suspects().stream().anyMatch(each -> isProbeDue(each, Probe.TASK, true, nowNanos));
    if (wanted) {
      nextSingleTaskNanos = nowNanos + SINGLE_TASK_INTERVAL_NANOS;
    }
    return wanted;
  }

  /** Records that a worker that is not avoided could take a task. */
  public synchronized void endWait(long nowNanos) {
    usedNanos = nowNanos;
    waitingSinceNanos = NEVER;
  }

  /**
   * Returns whether tasks keep waiting for busy workers, and leave workers idle whose failures may
   * be due to bad inputs. They do while at least as many workers run the computation as are
   * avoided, which at worst doubles its time. Otherwise they wait for a few seconds at most.
   */
  public synchronized boolean keepWaiting(List<Long> busy, int avoided, long nowNanos) {
    usedNanos = nowNanos;
    long running =
        busy.stream()
            .filter(each -> seenRunningNanos.getOrDefault(each, NEVER) >= nowNanos - RUNNING_NANOS)
            .limit(avoided)
            .count();
    if (running >= avoided || waitingSinceNanos == NEVER) {
      waitingSinceNanos = nowNanos;
      return true;
    }
    return nowNanos - waitingSinceNanos
        < Math.min(PATIENCE_NANOS * busy.size() / avoided, MAX_PATIENCE_NANOS);
  }

  /** Returns whether a worker has been a suspect for some time, while another one works. */
  public synchronized boolean isOutlier(long incarnation, long nowNanos) {
    Streak streak = streaks.get(incarnation);
    return streak != null
        && streak.isLasting(nowNanos)
        && isSuspect(incarnation)
        && (hasHealthy(succeededSentNanos.keySet()) || hasHealthy(seenRunningNanos.keySet()));
  }

  private boolean hasHealthy(Set<Long> incarnations) {
    return incarnations.stream().anyMatch(each -> standing(each) == Standing.HEALTHY);
  }

  synchronized List<AvoidedNode> avoided(long nowNanos) {
    if (nowNanos - usedNanos > LISTED_NANOS) {
      return List.of();
    }
    return streaks.entrySet().stream()
        .filter(each -> !each.getValue().mayBeLongInputs() && isOutlier(each.getKey(), nowNanos))
        .map(each -> each.getValue().describe(each.getKey(), computation))
        .toList();
  }

  synchronized void forget(long incarnation) {
    streaks.remove(incarnation);
    succeededSentNanos.remove(incarnation);
    seenRunningNanos.remove(incarnation);
    hasStreaks = !streaks.isEmpty();
  }

  boolean hasStreaks() {
    return hasStreaks;
  }

  long usedNanos() {
    return usedNanos;
  }
}

package io.cusinart.core.submission.placement;

/**
 * The consecutive failures of one computation on one worker, and the schedule of its probes. Not
 * thread-safe.
 */
final class Streak {

  private static final int MIN_LENGTH = 3;
  private static final int PROBES_TO_CONFIRM = 2;
  private static final int BACKOFF_FACTOR = 4;
  private static final long FIRST_INTERVAL_NANOS = 250_000_000;
  static final long MAX_INTERVAL_NANOS = 10_000_000_000L;
  private static final long FIRST_FATAL_INTERVAL_NANOS = 120_000_000_000L;
  private static final long MAX_FATAL_INTERVAL_NANOS = 16 * FIRST_FATAL_INTERVAL_NANOS;
  private static final int MAX_SUCCESSES_PER_PROBE = 64;
  private static final int OUTLAST_FACTOR = 4;
  private static final long OUTLAST_MARGIN_NANOS = 200_000_000;
  private static final long LASTING_NANOS = 1_000_000_000;

  private final long startNanos;
  private final long firstSentNanos;
  private long lastSentNanos;
  private long slowestNanos;
  private int length;
  private int thrown;
  private String exception = "";
  private boolean stalled;
  private boolean confirmed;

  private int probes;
  private long probedNanos;
  private long successesAtProbe;
  private long intervalNanos = FIRST_INTERVAL_NANOS;
  private int successesPerProbe = 1;
  private boolean probeFollowsSuccess;
  private boolean anyProbeFollowedSuccess;

  private boolean endedJob;
  private long jobEndedNanos;
  private int probesAtJobEnd;
  private long fatalIntervalNanos;

  /** Starts a streak with an attempt, after this many successes of the computation. */
  Streak(long sentNanos, long nowNanos, long successes) {
    startNanos = nowNanos;
    probedNanos = nowNanos;
    firstSentNanos = sentNanos;
    lastSentNanos = sentNanos;
    successesAtProbe = successes;
  }

  /** Adds an attempt that has thrown an exception, or that is overdue if the name is empty. */
  void add(String exceptionName, long sentNanos, long nowNanos) {
    length = Math.min(length, Integer.MAX_VALUE - 1) + 1;
    lastSentNanos = Math.max(lastSentNanos, sentNanos);
    slowestNanos = Math.max(slowestNanos, nowNanos - sentNanos);
    confirmed |= probes >= PROBES_TO_CONFIRM && probeFollowsSuccess && sentNanos >= probedNanos;
    if (!exceptionName.isEmpty()) {
      thrown = Math.min(thrown, length - 1) + 1;
      exception = exceptionName;
    }
  }

  /** Notes an attempt that is long overdue. A worker with two threads cannot take a third. */
  void markStalled() {
    stalled = length > 1;
  }

  /** Returns the standing if bad inputs explain this many failures in a row. */
  Standing standing(int tolerance) {
    if (confirmed) {
      return Standing.BROKEN;
    }
    if (thrown > tolerance) {
      return length - tolerance >= MIN_LENGTH ? Standing.FAILING : Standing.DOUBTFUL;
    }
    return stalled || length - thrown >= MIN_LENGTH ? Standing.LATE : Standing.HEALTHY;
  }

  /** Tests if a success ends the streak. An older attempt may have started before the fault. */
  boolean isEndedBy(long sentNanos) {
    return sentNanos > firstSentNanos;
  }

  /** Tests if a later attempt has run far beyond the point at which the others have thrown. */
  boolean isOutlastedBy(long sentNanos, long nowNanos) {
    return badInputs() > 0
        && sentNanos > lastSentNanos
        && nowNanos - sentNanos > OUTLAST_FACTOR * slowestNanos + OUTLAST_MARGIN_NANOS;
  }

  /** Returns the number of failures that are attributed to their inputs if the streak ends now. */
  int badInputs() {
    return confirmed ? 0 : thrown;
  }

  boolean isLasting(long nowNanos) {
    return confirmed || nowNanos - startNanos >= LASTING_NANOS;
  }

  /** Tests if a few inputs that are longer than the others would explain the streak. */
  boolean mayBeLongInputs() {
    return thrown == 0 && !confirmed && !stalled;
  }

  boolean hasIntervalPassed(long nowNanos) {
    return nowNanos - probedNanos >= intervalNanos;
  }

  /** Tests if a later input has succeeded elsewhere, and no probe has followed such a success. */
  boolean awaitsFirstProbe(long succeededSentNanos) {
    return !anyProbeFollowedSuccess && succeededSentNanos > lastSentNanos;
  }

  /** Tests if enough tasks have succeeded since the last probe to risk one without need. */
  boolean hasProbeBudget(long successes) {
    return successes - successesAtProbe >= successesPerProbe;
  }

  /** Records that a failure has ended a whole job. If it follows a probe, probes become rare. */
  void jobEnded(long nowNanos) {
    endedJob = true;
    if (probes > probesAtJobEnd && probeFollowsSuccess) {
      confirmed = true;
      probesAtJobEnd = probes;
      jobEndedNanos = nowNanos;
      fatalIntervalNanos =
          Math.clamp(
              BACKOFF_FACTOR * fatalIntervalNanos,
              FIRST_FATAL_INTERVAL_NANOS,
              MAX_FATAL_INTERVAL_NANOS);
    }
  }

  /**
   * Tests if a probe may risk a whole job. It must follow a success elsewhere, because its failure
   * would otherwise say nothing about the worker.
   */
  boolean allowsFatalProbe(long succeededSentNanos, long nowNanos) {
    return !endedJob
        || (succeededSentNanos > lastSentNanos
            && (fatalIntervalNanos == 0 || nowNanos - jobEndedNanos >= fatalIntervalNanos));
  }

  AvoidedNode.Kind kind() {
    return thrown > 0 ? AvoidedNode.Kind.FAILS : AvoidedNode.Kind.HANGS;
  }

  void probeSent(long nowNanos, long successes, long succeededSentNanos) {
    probes++;
    probedNanos = nowNanos;
    successesAtProbe = successes;
    probeFollowsSuccess = succeededSentNanos > lastSentNanos;
    anyProbeFollowedSuccess |= probeFollowsSuccess;
    intervalNanos = Math.min(BACKOFF_FACTOR * intervalNanos, MAX_INTERVAL_NANOS);
    successesPerProbe = Math.min(BACKOFF_FACTOR * successesPerProbe, MAX_SUCCESSES_PER_PROBE);
  }

  AvoidedNode describe(long incarnation, String computation) {
    return thrown > 0
        ? new AvoidedNode(incarnation, computation, AvoidedNode.Kind.FAILS, thrown, exception)
        : new AvoidedNode(incarnation, computation, AvoidedNode.Kind.HANGS, length, "");
  }
}

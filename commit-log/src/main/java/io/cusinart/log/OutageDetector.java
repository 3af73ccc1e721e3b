package io.cusinart.log;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Tells the outcomes that a record has caused from those of an outage. Thread-safe. */
final class OutageDetector {

  private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** Time for the stores to elect leaders after an outage was seen. */
  private static final long RECOVERY_NANOS = Duration.ofSeconds(10).toNanos();

  private static final int MAX_CAUSES = 20;
  private static final Set<String> TRANSIENT_TYPES =
      Set.of(
          RuntimeFailure.Unavailable.class.getName(),
          RuntimeFailure.NoAvailableNodes.class.getName(),
          RuntimeFailure.Indeterminate.class.getName());

  private final BooleanSupplier probe;
  private final Supplier<Set<Long>> suspected;
  private final Scheduler clock;
  private Set<Long> knownSuspects = Set.of();
  private long nextProbeNanos;
  private long recoveredNanos;

  /**
   * Creates a detector.
   *
   * @param probe returns whether the cluster answers promptly; may block
   * @param suspected returns the incarnations of the workers that are suspected now
   */
  OutageDetector(BooleanSupplier probe, Supplier<Set<Long>> suspected, Scheduler clock) {
    this.probe = probe;
    this.suspected = suspected;
    this.clock = clock;
    this.nextProbeNanos = clock.nanoTime();
    this.recoveredNanos = nextProbeNanos;
  }

  /** Returns false if the record of this outcome must run again. May block for a probe. */
  boolean isDecided(Outcome<?> outcome) {
    return switch (outcome) {
      case Outcome.Completed<?> _ -> true;
      case Outcome.Failed<?> failed -> !isTransient(failed.cause());
      case Outcome.Cancelled<?> cancelled ->
          cancelled.by() == Outcome.Cause.DEADLINE && cancelled.started() && !isInOutage();
      case Outcome.Rejected<?> _, Outcome.Unknown<?> _ -> false;
    };
  }

  /** The causes of a remote failure are rebuilt from text, which begins with their class. */
  private static boolean isTransient(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
      if (TRANSIENT_TYPES.contains(cause.toString().split(":", 2)[0])) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }

  /** A worker that stays suspected counts only once, because the stores continue without it. */
  private synchronized boolean isInOutage() {
    if (clock.nanoTime() - nextProbeNanos >= 0) {
      Set<Long> suspects = suspected.get();
      if (!knownSuspects.containsAll(suspects) || !probe.getAsBoolean()) {
        recoveredNanos = clock.nanoTime() + RECOVERY_NANOS;
      }
      knownSuspects = suspects;
      nextProbeNanos = clock.nanoTime() + PROBE_INTERVAL_NANOS;
    }
    return clock.nanoTime() - recoveredNanos < 0;
  }
}

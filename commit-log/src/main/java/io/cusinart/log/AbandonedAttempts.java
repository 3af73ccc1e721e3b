package io.cusinart.log;

import io.cusinart.api.Receipt;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The workers that may still run a task which the engine has given up or repeated elsewhere. Such
 * an attempt could overwrite the effect of its key's next record. Thread-safe.
 */
final class AbandonedAttempts {

  /** Longer than the cluster takes to remove a silent worker. */
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  /** Time for a worker that answers again to end its cancelled attempts. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  private final Supplier<Set<Long>> suspected;
  private final Scheduler clock;
  private final Set<Long> incarnations = ConcurrentHashMap.newKeySet();
  private volatile long addedNanos;
  private volatile long suspectedNanos;

  /**
   * Creates an empty set.
   *
   * @param suspected returns the incarnations of the workers that are suspected now
   */
  AbandonedAttempts(Supplier<Set<Long>> suspected, Scheduler clock) {
    this.suspected = suspected;
    this.clock = clock;
  }

  /** Adds the attempts of a task whose end their workers have not reported. */
  void addFrom(Receipt receipt) {
    for (Receipt.Attempt each : receipt.attempts()) {
      if (each.end() == Receipt.End.SUSPECTED || each.end() == Receipt.End.OPEN) {
        addedNanos = clock.nanoTime();
        suspectedNanos = addedNanos;
        incarnations.add(each.incarnation());
      }
    }
  }

  /** Returns true until each of these workers is removed, or has answered for a while. */
  boolean mayStillRun() {
    if (incarnations.isEmpty()) {
      return false;
    }
    long now = clock.nanoTime();
    if (now - addedNanos < MAX_WAIT.toNanos()
        && !Collections.disjoint(incarnations, suspected.get())) {
      suspectedNanos = now;
    } else if (now - suspectedNanos >= GRACE.toNanos()) {
      incarnations.clear();
    }
    return !incarnations.isEmpty();
  }
}

package io.cusinart.core.node.restarts;

import io.cusinart.core.support.retries.Backoff;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The latest planned restart of each worker, from which the delay of its next one follows. A worker
 * passes it to all others before it restarts, so it needs no disk. Pure; thread-safe.
 */
final class RestartHistory {

  /** A fault that returns later than this after a restart begins a new series. */
  private static final Duration CURED_AFTER = Duration.ofMinutes(10);

  private static final int UNDELAYED_RESTARTS = 3;
  private static final Backoff BACKOFF = new Backoff(Duration.ofMinutes(2), Duration.ofHours(4));
  private static final int MAX_WORKERS = 1_024;

  /**
   * A restart.
   *
   * @param millis its time by the clock of that worker
   * @param series the number of automatic restarts in a row, including this one
   */
  record Entry(String worker, long millis, int series) {
    Entry {
      Objects.requireNonNull(worker, "worker");
    }
  }

  private final String self;
  private final long startedMillis;
  private final Map<String, Entry> latest = new TreeMap<>();

  RestartHistory(String self, long startedMillis) {
    this.self = self;
    this.startedMillis = startedMillis;
  }

  /** Adds what another worker knows, except a restart that this process has only announced. */
  synchronized void merge(List<Entry> entries) {
    Comparator<Entry> byTime = Comparator.comparingLong(Entry::millis);
    for (Entry each : entries) {
      if (!each.worker().equals(self) || each.millis() < startedMillis) {
        latest.merge(each.worker(), each, BinaryOperator.maxBy(byTime));
      }
      if (latest.size() > MAX_WORKERS) {
        latest.remove(Collections.min(latest.values(), byTime).worker());
      }
    }
  }

  synchronized Optional<Entry> find(String worker) {
    return Optional.ofNullable(latest.get(worker));
  }

  synchronized List<Entry> entries() {
    return List.copyOf(latest.values());
  }

  /** Returns how many restarts of this worker have not cured a fault that began at this time. */
  synchronized int countFutile(long faultMillis) {
    Entry last = latest.get(self);
    return last == null || faultMillis - last.millis() >= CURED_AFTER.toMillis()
        ? 0
        : last.series();
  }

  /** Returns how long a fault must last after this many futile restarts. */
  static Duration delayAfter(int futile) {
    return futile < UNDELAYED_RESTARTS
        ? Duration.ZERO
        : BACKOFF.after(futile - UNDELAYED_RESTARTS + 1);
  }
}

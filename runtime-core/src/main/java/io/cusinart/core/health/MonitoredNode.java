package io.cusinart.core.health;

import io.cusinart.api.NodeInfo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The checks of one worker by a {@link HealthMonitor}. Not thread-safe. */
final class MonitoredNode {
  /** An actor message that is not answered after this time counts as lost. */
  private static final long LOST_AFTER_MILLIS = Duration.ofMinutes(1).toMillis();

  final NodeInfo info;
  NodeHealth health = NodeHealth.NEW;

  /** The wall-clock times of the actor messages that have no answer yet, oldest first. */
  private final Deque<Long> sentMillis = new ArrayDeque<>();

  private CompletableFuture<Void> nextAnswer = new CompletableFuture<>();
  private @Nullable LoadReport last;
  private boolean awaited;
  private int roundsSinceAnswer;

  MonitoredNode(NodeInfo info) {
    this.info = info;
  }

  void startCheck() {
    awaited = true;
  }

  /** Returns whether a check has no answer yet. */
  boolean isAwaited() {
    return awaited;
  }

  void onMessageSent(long nowMillis) {
    sentMillis.removeIf(each -> Math.abs(nowMillis - each) > LOST_AFTER_MILLIS);
    sentMillis.add(nowMillis);
  }

  /**
   * Returns the earliest time at which the actor message was sent whose answer has just arrived.
   * Messages are answered in order, so a late answer is never taken for that of a newer one.
   */
  OptionalLong takeOldestMessage() {
    Long oldest = sentMillis.poll();
    return oldest == null ? OptionalLong.empty() : OptionalLong.of(oldest);
  }

  void onAnswer(LoadReport report) {
    awaited = false;
    last = report;
    roundsSinceAnswer = 0;
    nextAnswer.complete(null);
    nextAnswer = new CompletableFuture<>();
  }

  /** Returns a future that completes with the next answer. */
  CompletableFuture<Void> nextAnswer() {
    return nextAnswer;
  }

  /** Counts a round, and returns the number of rounds since the last answer. */
  int countRound() {
    roundsSinceAnswer = Math.min(roundsSinceAnswer + 1, HealthMonitor.IDLE_ROUNDS);
    return roundsSinceAnswer;
  }

  /** Returns whether there is no report from the current round. */
  boolean isOutdated() {
    return last == null || roundsSinceAnswer > 0;
  }

  /**
   * Forgets the last report, and returns the report of an idle node with the same resources in its
   * place. Empty if there was none.
   */
  Optional<LoadReport> takeIdleReport() {
    Optional<LoadReport> stale = Optional.ofNullable(last);
    last = null;
    return stale.map(each ->
        new LoadReport(
            each.incarnation(),
            each.processors(),
            -1,
            0,
            each.heapMaxBytes(),
            0,
            0,
            0,
            0,
            0,
            0,
            null));
  }
}

package io.cusinart.core.submission;

import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import io.cusinart.api.internal.TimeoutPlaces;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks workers where the tasks are that stall or time out, and puts their answers into warnings and
 * receipts. Methods that take a task need its lock. Those about stalls are used by the submitter
 * actor only.
 */
final class HangReports {

  /** The wait for an answer, which a paused or unreachable worker does not give. */
  private static final long ANSWER_NANOS = 2_000_000_000L;

  /** A warning that waits for the place of its input. */
  private record Stall(PendingTask entry, long sentNanos, long askedNanos) {}

  private final Map<TaskId, PendingTask> entries;
  private final AttemptPlacer placer;
  private final TaskWarnings warnings;
  private final Map<AttemptKey, Stall> stalls = new HashMap<>();

  HangReports(Map<TaskId, PendingTask> entries, AttemptPlacer placer, TaskWarnings warnings) {
    this.entries = entries;
    this.placer = placer;
    this.warnings = warnings;
  }

  /** Prepares the warning of the first input of a job that takes far longer than predicted. */
  void stalled(PendingTask entry, Charge sent, long nowNanos) {
    if (entry.group != null && entry.group.recordStall()) {
      var key = new AttemptKey(entry.id, sent.attempt(), sent.incarnation());
      stalls.put(key, new Stall(entry, sent.sentNanos(), nowNanos));
      ask(key, false);
    }
  }

  /** Asks for the places of a task's attempts, before they are cancelled at a deadline. */
  void timedOut(PendingTask entry) {
    if (!entry.machine.isCancelled() && !entry.machine.hasEnded()) {
      entry
          .machine
          .outstanding()
          .forEach(each -> ask(new AttemptKey(entry.id, each.number(), each.incarnation()), true));
    }
  }

  private void ask(AttemptKey key, boolean timedOut) {
    placer
        .routes()
        .to(key.incarnation())
        .ifPresent(route -> route.send(new Request.Locate(key, timedOut)));
  }

  /** Handles the answer of a worker. */
  void located(Reply.Located answer) {
    Stall stall = stalls.remove(answer.key());
    if (stall != null) {
      warn(answer.key(), stall, Optional.of(answer));
    }
    PendingTask entry = entries.get(answer.key().task());
    if (entry != null && answer.timedOut()) {
      synchronized (entry) {
        entry.placeAtTimeout = answer;
      }
    }
  }

  /** Logs the warnings whose workers have not answered. */
  void expire(long nowNanos) {
    for (AttemptKey key : List.copyOf(stalls.keySet())) {
      Stall stall = stalls.get(key);
      if (stall != null && nowNanos - stall.askedNanos() >= ANSWER_NANOS) {
        stalls.remove(key);
        warn(key, stall, Optional.empty());
      }
    }
  }

  private void warn(AttemptKey key, Stall stall, Optional<Reply.Located> answer) {
    warnings.stalled(
        stall.entry(), key.incarnation(), stall.askedNanos() - stall.sentNanos(), answer);
  }

  /** Returns the attempts of a task. One that has timed out gets the run time that was reported. */
  static List<Receipt.Attempt> attemptsOf(TaskStateMachine task, Reply.@Nullable Located place) {
    List<Receipt.Attempt> attempts = task.receipt();
    return place == null
        ? attempts
        : attempts.stream()
            .map(each ->
                each.number() == place.key().number() && each.ran().isZero()
                    ? new Receipt.Attempt(
                        each.number(),
                        each.node(),
                        each.incarnation(),
                        each.queued(),
                        Duration.ofNanos(place.ranNanos()),
                        each.end())
                    : each)
            .toList();
  }

  /** Lets the exception of a task that has timed out name its line. */
  static void addPlace(PendingTask entry, Receipt receipt) {
    Reply.Located place = entry.placeAtTimeout;
    if (place != null) {
      for (Receipt.Attempt attempt : receipt.attempts()) {
        if (attempt.number() == place.key().number()) {
          place.line().ifPresent(line -> TimeoutPlaces.put(attempt, place.task(), line));
        }
      }
    }
  }
}

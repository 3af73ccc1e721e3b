package io.cusinart.core.operator.history;

import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.ActorHeader;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.HealthIssue;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * An attempt as the history keeps it. Immutable. It refers to no class or value of the user, so it
 * keeps no build loaded.
 */
record AttemptRecord(
    TimelinePage.Identity identity,
    int elements,
    TimelinePage.Code code,
    long startNanos,
    long endNanos,
    TimelinePage.State state,
    Optional<RunningAttempt.Failure> failure,
    NotableInput input) {

  private static final int MAX_NAME_CHARS = 200;

  /** Larger computations contain data, and their checksum would take time. */
  private static final int MAX_CHECKED_BYTES = 1_024;

  private static final ClassValue<String> NAMES =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          return HealthIssue.oneLine(RunningAttempt.nameOf(type), MAX_NAME_CHARS);
        }
      };

  static AttemptRecord of(RunningAttempt attempt, TimelinePage.State state, long nowNanos) {
    AttemptKey key = attempt.request().key();
    return new AttemptRecord(
        new TimelinePage.Identity(key.task().toString(), key.number(), attempt.wasMoved()),
        attempt.request().count(),
        codeOf(attempt),
        attempt.startedNanos(),
        nowNanos,
        state,
        attempt.firstFailure(),
        state == TimelinePage.State.RUNNING
            ? NotableInput.ofRunning(attempt, nowNanos)
            : NotableInput.ofEnded(attempt, nowNanos));
  }

  private static TimelinePage.Code codeOf(RunningAttempt attempt) {
    Request.RunTask request = attempt.request();
    Payload computation = request.computation();
    var checksum = new CRC32();
    if (computation.size() <= MAX_CHECKED_BYTES) {
      checksum.update(computation.array(), computation.offset(), computation.size());
    }
    return new TimelinePage.Code(
        nameOf(attempt), checksum.getValue(), ActorHeader.isIn(request.originOrNone().headers()));
  }

  static String nameOf(RunningAttempt attempt) {
    String name =
        attempt
            .declaredName()
            .map(declared -> HealthIssue.oneLine(declared, MAX_NAME_CHARS))
            .or(() -> attempt.computationClass().map(NAMES::get))
            .orElse("");
    return attempt.request().originOrNone().recomputation() ? name + " (recomputed)" : name;
  }

  TimelinePage.Span toSpan(long nowNanos) {
    return new TimelinePage.Span(
        identity,
        elements,
        code,
        Math.max(0, nowNanos - startNanos) / 1_000,
        Math.max(0, endNanos - startNanos) / 1_000,
        state,
        failure.map(AttemptRecord::describe).orElse(null));
  }

  private static TimelinePage.Failure describe(RunningAttempt.Failure failure) {
    return new TimelinePage.Failure(
        failure.task().toString(), HealthIssue.oneLine(failure.type(), MAX_NAME_CHARS));
  }
}

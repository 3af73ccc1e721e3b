package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.ReorderBuffer.Output;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.v1.LogProto;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/** Turns the final outcome of a record into what its group stores. Immutable. */
record OutcomeConversion(ConsumerGroup group) {

  private static final String SOURCE_OFFSET = "source-offset";
  private static final int MAX_ERROR_CHARS = 1_000;

  Output outputOf(CommitLogRecord input, Outcome<?> outcome) {
    Optional<LogProto.Record> none = Optional.empty();
    try {
      Optional<LogProto.Record> result =
          Optional.ofNullable(outcome.orThrow())
              .filter(_ -> group.results.isPresent())
              .map(value -> resultOf(input, value));
      return new Output(input.offset(), result, none, Optional.empty());
    } catch (RuntimeFailure | CancellationException | LogFailure failed) {
      String reason = HealthIssue.oneLine(String.valueOf(failed.getMessage()), MAX_ERROR_CHARS);
      return group.failures.isEmpty()
          ? new Output(input.offset(), none, none, Optional.of(fatal(input, failed)))
          : new Output(
              input.offset(), none, Optional.of(failureOf(input, reason)), Optional.empty());
    }
  }

  private static LogProto.Record resultOf(CommitLogRecord input, Object value) {
    CommitLogRecord result =
        switch (value) {
          case byte[] bytes -> CommitLogRecord.of(input.key(), bytes);
          case String text -> CommitLogRecord.of(input.key(), text.getBytes(UTF_8));
          case CommitLogRecord record -> record;
          default ->
              throw new RuntimeFailure.Invalid(
                  "the result is a %s; return a byte[], a String, a CommitLogRecord or null"
                      .formatted(value.getClass().getName()));
        };
    LogProto.Record message = withSource(result, input);
    AppendRequest.check(message);
    return message;
  }

  /** Returns the input with its error; as it is, if the limit for headers leaves no room. */
  private static LogProto.Record failureOf(CommitLogRecord input, String reason) {
    LogProto.Record described = withSource(input.withHeader("error", reason), input);
    try {
      AppendRequest.check(described);
      return described;
    } catch (LogFailure _) {
      return RecordConversion.toMessage(input);
    }
  }

  private static LogProto.Record withSource(CommitLogRecord output, CommitLogRecord input) {
    return RecordConversion.toMessage(
        output.withHeader(SOURCE_OFFSET, Long.toString(input.offset())));
  }

  private RuntimeFailure fatal(CommitLogRecord input, RuntimeException cause) {
    var failure =
        new RuntimeFailure.Invalid(
            "group [%s] has stopped at offset %s of [%s]: %s; correct the computation, or use failuresTo"
                .formatted(group.name, input.offset(), group.log.name(), cause.getMessage()));
    failure.initCause(cause);
    return failure;
  }
}

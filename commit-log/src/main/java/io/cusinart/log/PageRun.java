package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.v1.LogProto;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the computation of a processor for the records of a page. Blocks. */
record PageRun<O>(
    ConsumerGroup group,
    ExecutionEngine engine,
    DistributedComputation<CommitLogRecord, O> computation) {

  private static final Logger LOG = LoggerFactory.getLogger(LogProcessor.class);
  private static final String SOURCE_OFFSET = "source-offset";
  private static final int MAX_ERROR_CHARS = 1_000;

  /**
   * The output of the records before {@code next}, in their order.
   *
   * @param fatal the failure of the record at {@code next}, which stops the processor
   */
  record Output(
      List<LogProto.Record> results,
      List<LogProto.Record> failures,
      long next,
      Optional<RuntimeFailure> fatal) {}

  Output run(List<CommitLogRecord> page) throws InterruptedException {
    Map<Long, Outcome<O>> outcomes = runUntilDecided(page);
    var results = new ArrayList<LogProto.Record>();
    var failures = new ArrayList<LogProto.Record>();
    for (CommitLogRecord input : page) {
      try {
        O value = requireNonNull(outcomes.get(input.offset())).orThrow();
        if (value != null && group.results.isPresent()) {
          results.add(resultOf(input, value));
        }
      } catch (RuntimeFailure | CancellationException | LogFailure failed) {
        String reason = HealthIssue.oneLine(String.valueOf(failed.getMessage()), MAX_ERROR_CHARS);
        if (group.failures.isEmpty()) {
          return new Output(results, failures, input.offset(), Optional.of(fatal(input, failed)));
        }
        failures.add(failureOf(input, reason));
      }
    }
    return new Output(results, failures, page.getLast().offset() + 1, Optional.empty());
  }

  /** Repeats the records that were rejected, or whose outcome is unknown. */
  private Map<Long, Outcome<O>> runUntilDecided(List<CommitLogRecord> page)
      throws InterruptedException {
    var decided = new HashMap<Long, Outcome<O>>();
    List<CommitLogRecord> open = page;
    for (int round = 1; ; round++) {
      Outcome<O> undecided = null;
      try (var outcomes = engine.stream(computation, open, group.options)) {
        for (InputOutcome<CommitLogRecord, O> each : outcomes.toList()) {
          if (isDecided(each.outcome())) {
            decided.put(each.input().offset(), each.outcome());
          } else {
            undecided = each.outcome();
          }
        }
      }
      open = open.stream().filter(each -> !decided.containsKey(each.offset())).toList();
      if (open.isEmpty()) {
        return decided;
      }
      if (round == 5) {
        LOG.warn(
            "Group [{}] keeps repeating {} records of [{}]: {}",
            group.name,
            open.size(),
            group.log.name(),
            undecided);
      }
      Thread.sleep(LogProcessor.PAUSE);
    }
  }

  private static boolean isDecided(Outcome<?> outcome) {
    return switch (outcome) {
      case Outcome.Completed<?> _, Outcome.Failed<?> _ -> true;
      case Outcome.Cancelled<?> cancelled -> cancelled.by() == Outcome.Cause.DEADLINE;
      case Outcome.Rejected<?> _, Outcome.Unknown<?> _ -> false;
    };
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

package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Scheduler;
import io.cusinart.log.ReorderBuffer.Output;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.v1.LogProto;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the computation of a processor for the records of its pages, and passes their outputs on in
 * order as they arrive. A second thread collects the outcomes, so that those which arrive during
 * one commit share the next. Used by the processor's thread only; blocks.
 */
final class PageRun<O> {

  private static final String SOURCE_OFFSET = "source-offset";
  private static final int MAX_ERROR_CHARS = 1_000;

  /** The size of the outputs after which the group's offset is committed at the latest. */
  private static final int COMMIT_BYTES = 2 << 20;

  private static final long PROBE_MILLIS = 1_000;

  /** The receiver of outputs. */
  interface Sink {

    /** Waits until further records may run. Returns false to give up the page. */
    boolean awaitTurn() throws InterruptedException;

    /** Stores the outputs of consecutive records. Returns false to give up the page. */
    boolean store(List<Output> outputs) throws InterruptedException;
  }

  private final ConsumerGroup group;
  private final ExecutionEngine engine;
  private final DistributedComputation<CommitLogRecord, O> computation;
  private final OutageDetector outages;
  private final AbandonedAttempts abandoned;
  private final ProcessorWarnings warnings;
  private final long maxBytes =
      Math.clamp(Runtime.getRuntime().maxMemory() / 16, 2 * COMMIT_BYTES, 256 << 20);

  /**
   * The most records of a round. The engine sends short tasks in batches and holds all their
   * results, so these must fit into a quarter of the heap even if they suddenly become large.
   */
  private final long maxRecords =
      Runtime.getRuntime().maxMemory() / 4 / AppendRequest.MAX_VALUE_BYTES;

  /** The largest output of the last round, by which the next one is sized to fit the buffer. */
  private int largestBytes = AppendRequest.MAX_VALUE_BYTES;

  PageRun(
      ConsumerGroup group,
      ExecutionEngine engine,
      DistributedComputation<CommitLogRecord, O> computation) {
    this.group = group;
    this.engine = engine;
    this.computation = computation;
    CommitLogs logs = group.log.logs();
    Scheduler scheduler = logs.client().scheduler();
    this.outages =
        new OutageDetector(() -> answersPromptly(logs), () -> suspectsOf(engine), scheduler);
    this.abandoned = new AbandonedAttempts(() -> suspectsOf(engine), scheduler);
    this.warnings = new ProcessorWarnings(group.log.name(), group.name, scheduler);
  }

  private static Set<Long> suspectsOf(ExecutionEngine engine) {
    return engine.nodes().stream()
        .filter(each -> each.worker() && each.state() == NodeState.SUSPECTED)
        .map(NodeInfo::incarnation)
        .collect(Collectors.toSet());
  }

  /** Asks the leaders of all shards, which need their quorums to answer. */
  private static boolean answersPromptly(CommitLogs logs) {
    return Stages.join(
        logs.client()
            .list()
            .handle((_, failed) -> failed == null)
            .toCompletableFuture()
            .completeOnTimeout(false, PROBE_MILLIS, TimeUnit.MILLISECONDS));
  }

  /**
   * Runs a page in rounds, which repeat the records whose outcome is undecided. Returns false if
   * the sink has given it up.
   */
  boolean run(List<CommitLogRecord> page, Sink sink) throws InterruptedException {
    warnings.startWaiting(page.getFirst().offset());
    try {
      return runRounds(page, sink);
    } finally {
      warnings.stopWaiting();
    }
  }

  private boolean runRounds(List<CommitLogRecord> page, Sink sink) throws InterruptedException {
    var buffer = new ReorderBuffer(page.getFirst().offset(), maxBytes);
    var repeats =
        new RepeatPolicy(group.settings.options().delivery(), group.settings.maxRepeats());
    for (int repeated = 0; ; ) {
      List<CommitLogRecord> open =
          (group.settings.keyOrder() ? KeyOrder.select(page, buffer) : page)
              .stream()
                  .filter(each -> buffer.lacks(each.offset()))
                  .limit(Math.max(1, Math.min(maxRecords, maxBytes / Math.max(1, largestBytes))))
                  .toList();
      if (open.isEmpty()) {
        return true;
      }
      var round = new Round(buffer, repeats);
      if (!awaitTurn(sink) || !round.run(open, sink)) {
        return false;
      }
      largestBytes = round.largest;
      InputOutcome<CommitLogRecord, O> undecided = round.undecided;
      if (undecided != null) {
        if (++repeated == 5) {
          long count = open.stream().filter(each -> buffer.lacks(each.offset())).count();
          warnings.onRepeated(count, undecided.input().offset(), undecided.outcome());
        }
        Thread.sleep(LogProcessor.PAUSE);
      }
    }
  }

  private boolean awaitTurn(Sink sink) throws InterruptedException {
    while (abandoned.mayStillRun()) {
      Thread.sleep(LogProcessor.PAUSE);
    }
    return sink.awaitTurn();
  }

  private boolean store(List<Output> outputs, Sink sink) throws InterruptedException {
    warnings.stopWaiting();
    // Before the commit, at which a program that awaits the end may exit.
    for (Output each : outputs) {
      each.failure()
          .map(RecordConversion::fromMessage)
          .ifPresent(letter ->
              warnings.onDeadLetter(each.offset(), letter, group.failures.orElseThrow().name()));
    }
    boolean stored = sink.store(outputs);
    warnings.startWaiting(outputs.getLast().offset() + 1);
    return stored;
  }

  /** One job. Its monitor guards the buffer while the collecting thread runs. */
  private final class Round {

    private final ReorderBuffer buffer;
    private final RepeatPolicy repeats;
    private boolean ended;

    // Written by the collecting thread, and read after it has ended.
    private int largest;
    private @Nullable InputOutcome<CommitLogRecord, O> undecided;

    Round(ReorderBuffer buffer, RepeatPolicy repeats) {
      this.buffer = buffer;
      this.repeats = repeats;
    }

    boolean run(List<CommitLogRecord> records, Sink sink) throws InterruptedException {
      try (var outcomes = engine.stream(computation, records, group.settings.taskOptions())) {
        var collector = new FutureTask<>(() -> collect(outcomes.iterator()));
        Thread.ofVirtual().name("log-outcomes-" + group.name).start(collector);
        try {
          for (List<Output> next = take(); !next.isEmpty(); next = take()) {
            if (!store(next, sink)) {
              return false;
            }
          }
          return collector.get();
        } finally {
          collector.cancel(true);
        }
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof RuntimeException known
            ? known
            : new IllegalStateException(failed.getCause());
      }
    }

    private boolean collect(Iterator<InputOutcome<CommitLogRecord, O>> outcomes)
        throws InterruptedException {
      try {
        while (outcomes.hasNext()) {
          InputOutcome<CommitLogRecord, O> next = outcomes.next();
          if (group.settings.keyOrder()) {
            abandoned.addFrom(next.outcome().receipt());
          }
          if (outages.isDecided(next.outcome())
              || !repeats.tryRepeat(next.input().offset(), next.outcome())) {
            add(outputOf(next.input(), next.outcome()));
          } else {
            undecided = next;
          }
        }
        return true;
      } finally {
        end();
      }
    }

    private synchronized void add(Output output) throws InterruptedException {
      largest = Math.max(largest, output.bytes());
      buffer.add(output);
      if (buffer.hasNext()) {
        notifyAll();
      }
      while (buffer.isFull()) {
        wait();
      }
    }

    private synchronized void end() {
      ended = true;
      notifyAll();
    }

    /** Waits for the next outputs in order; empty if this job has no more. */
    private synchronized List<Output> take() throws InterruptedException {
      while (!ended && !buffer.hasNext()) {
        wait();
      }
      notifyAll();
      return buffer.take(COMMIT_BYTES);
    }
  }

  private Output outputOf(CommitLogRecord input, Outcome<O> outcome) {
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

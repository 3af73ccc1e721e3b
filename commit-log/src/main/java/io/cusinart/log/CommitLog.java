package io.cusinart.log;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.OpenWrites;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of records, numbered from 0 by their offsets. Thread-safe. See {@link CommitLogs} for
 * failures.
 *
 * <p>An append completes when a majority of the replicas has it on disk. Appends of one thread keep
 * their order, unless one fails. They are sent in batches, so a caller need not wait for each; it
 * is blocked while 8 MiB are in flight. An append fails, and is logged, if the log is unavailable
 * for 10 s; a {@link #producer} waits longer.
 */
public final class CommitLog {

  private static final Duration MAX_WAIT = Duration.ofDays(365);

  private final CommitLogs logs;
  private final String name;
  private volatile @Nullable LastPage lastPage;

  /** The number of the log that this object has read last, and the offset after that page. */
  private record LastPage(OptionalLong number, long from, long next) {}

  CommitLog(CommitLogs logs, String name) {
    this.logs = logs;
    this.name = requireNonNull(name, "name");
  }

  /** Returns the name of the log. */
  public String name() {
    return name;
  }

  /** Appends a record, and returns its offset. Key and value may be null. */
  public CompletionStage<Long> append(byte @Nullable [] key, byte @Nullable [] value) {
    return append(List.of(CommitLogRecord.of(key, value)));
  }

  /** Appends a record of these texts in UTF-8, and returns its offset. The key may be null. */
  public CompletionStage<Long> append(@Nullable String key, String value) {
    return append(List.of(RecordConversion.fromText(key, value)));
  }

  /** Appends up to 4 MiB of records, all or none, and returns the offset of the first. */
  public CompletionStage<Long> append(List<CommitLogRecord> records) {
    return append("", 0, records);
  }

  /**
   * Appends records idempotently: a repetition of one of the producer's last five requests appends
   * nothing, and returns the earlier offset. Other records with a sequence that was used before
   * fail with {@link RuntimeFailure.Invalid}.
   *
   * @param producer a name of at most 128 bytes that only this sender uses
   * @param sequence the number of records that the producer has appended to this log before
   */
  public CompletionStage<Long> append(
      String producer, long sequence, List<CommitLogRecord> records) {
    try {
      Operation request = requestOf(producer, sequence, records);
      return watched(send(request, AppendWindow.TIMEOUT, logs.client()::execute), () -> false);
    } catch (LogFailure refused) {
      return watched(refuse(refused), () -> false);
    }
  }

  /** Keeps a task from ignoring the failure of an append, unless it was reported otherwise. */
  static CompletionStage<Long> watched(CompletionStage<Long> append, BooleanSupplier reported) {
    OpenWrites ofTask = OpenWrites.ofCaller();
    return ofTask == null ? append : ofTask.watch(append, reported);
  }

  /**
   * Creates a producer, whose appends outlast an outage such as a restart of all nodes.
   *
   * @param retryFor how long an append is retried while the log is unavailable. The last attempt
   *     may end later
   */
  public LogProducer producer(Duration retryFor) {
    if (retryFor.isNegative()) {
      throw new IllegalArgumentException("retryFor must not be negative but is " + retryFor);
    }
    return new LogProducer(this, retryFor.compareTo(MAX_WAIT) < 0 ? retryFor : MAX_WAIT);
  }

  Operation requestOf(String producer, long sequence, List<CommitLogRecord> records) {
    var request = new AppendRequest();
    records.forEach(each -> request.add(RecordConversion.toMessage(each)));
    return request.build(name, producer, sequence);
  }

  /** Sends an append through the node's window, or throws a {@link LogFailure}. */
  CompletionStage<Long> send(
      Operation append, Duration maxBlock, Function<Operation, CompletionStage<Result>> sender) {
    logs.requireOpen();
    return CommitLogs.toApi(
        logs.window().send(append, maxBlock, sender).thenApply(Result::getOffset));
  }

  /** Logs an append that was not sent, and returns its stage. */
  CompletionStage<Long> refuse(LogFailure refused) {
    logs.window().onRefused(name, refused);
    return CompletableFuture.failedStage(refused.toRuntimeFailure());
  }

  /**
   * Reads consecutive records: at most {@code max} and about 1 MiB, and none only at the end of the
   * log. Fails with {@link RuntimeFailure.Invalid} if the offset is before the oldest record or
   * past the end, and with {@link RuntimeFailure.Corrupt} if no replica has an intact copy.
   *
   * <p>A read that continues this object's previous one also fails with {@link
   * RuntimeFailure.Invalid} if the log was deleted and created again in between.
   */
  public CompletionStage<List<CommitLogRecord>> read(long from, int max) {
    return read(from, max, Duration.ZERO);
  }

  /** Like {@link #read(long, int)}, but at the end of the log waits this long for a record. */
  public CompletionStage<List<CommitLogRecord>> read(long from, int max, Duration wait) {
    if (from < 0 || max < 1 || wait.isNegative()) {
      throw new IllegalArgumentException(
          "from %s and wait %s must not be negative, and max %s must be positive"
              .formatted(from, wait, max));
    }
    Duration limited = wait.compareTo(MAX_WAIT) < 0 ? wait : MAX_WAIT;
    return logs.call(
            client -> {
              LogCursor cursor = client.cursor(name, numberBefore(from), OptionalLong.of(from));
              return cursor
                  .next(max, LogCursor.MAX_PAGE_BYTES, limited)
                  .thenApply(page -> {
                    lastPage = new LastPage(cursor.number(), from, cursor.offset());
                    return page;
                  });
            })
        .thenApply(RecordConversion::recordsOf);
  }

  /** Returns the number of the log whose last page has ended at this offset, if one has. */
  private OptionalLong numberBefore(long offset) {
    LastPage last = lastPage;
    return last != null && offset > 0 && offset == last.next ? last.number : OptionalLong.empty();
  }

  /** Returns the number of the log whose last page has the record before this offset, if any. */
  OptionalLong numberOfRecordBefore(long offset) {
    LastPage last = lastPage;
    return last != null && offset > last.from && offset < last.next
        ? last.number
        : numberBefore(offset);
  }

  /** Describes the log, including all appends that have completed. */
  public CompletionStage<LogDescription> describe() {
    return logs.call(client -> client.describe(name)).thenApply(LogDescription::of);
  }

  /** Returns a consumer group of this log. A new one begins at the oldest record. */
  public ConsumerGroup group(String group) {
    return new ConsumerGroup(this, group, Optional.empty(), Optional.empty(), TaskSettings.DEFAULT);
  }

  CommitLogs logs() {
    return logs;
  }
}

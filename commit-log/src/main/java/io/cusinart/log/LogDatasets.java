package io.cusinart.log;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.sharding.internal.client.PageReads;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A commit log as the source of a {@link Dataset}. Stateless.
 *
 * <p>The range of offsets is fixed when the dataset is created, and is divided into consecutive
 * partitions of about 8 MiB or 100,000 records, at most 4,096. A worker reads a partition in pages
 * of about 1 MiB from the nearest replica. No consumer group is involved.
 *
 * <p>A partition has the same records whenever it is computed. It fails with {@link
 * RuntimeFailure.Invalid} if retention has deleted one of them, or if the log was deleted or
 * created again. A read waits about a minute for a log that is unavailable.
 */
public final class LogDatasets {

  /** Limits the decoded size of a page of small records. */
  private static final int PAGE_RECORDS = 10_000;

  private LogDatasets() {}

  /**
   * Returns the records that a log has now, in the order of their offsets. Blocks.
   *
   * @throws RuntimeFailure.Invalid if there is no such log
   */
  public static Dataset<CommitLogRecord> records(ExecutionEngine engine, CommitLog log) {
    LogStatus status = describe(log);
    return read(engine, LogRange.of(status, status.getFirst(), status.getNext()));
  }

  /**
   * Returns a range of records, in the order of their offsets. Blocks.
   *
   * @param from the offset of the first record
   * @param to the offset after the last record
   * @throws RuntimeFailure.Invalid if there is no such log, or it lacks a record of the range
   */
  public static Dataset<CommitLogRecord> records(
      ExecutionEngine engine, CommitLog log, long from, long to) {
    return read(engine, LogRange.of(describe(log), from, to));
  }

  private static LogStatus describe(CommitLog log) {
    return PageReads.await(() -> log.logs().call(client -> client.describe(log.name())));
  }

  private static Dataset<CommitLogRecord> read(ExecutionEngine engine, LogRange range) {
    return Dataset.read(engine, range.divide(), new RangeReader());
  }

  private record RangeReader()
      implements DistributedComputation<LogRange, Stream<CommitLogRecord>> {

    @Override
    public Stream<CommitLogRecord> execute(LogRange range, TaskContext task) {
      CommitLogs logs = task.service(CommitLogs.class);
      LogCursor cursor =
          logs.client()
              .cursor(range.log(), OptionalLong.of(range.number()), OptionalLong.of(range.from()));
      return Stream.iterate(
              readPage(logs, cursor, range.to()),
              page -> !page.isEmpty(),
              _ -> readPage(logs, cursor, range.to()))
          .flatMap(List::stream);
    }

    /** Returns the next records before an offset; none only if the cursor has reached it. */
    private static List<CommitLogRecord> readPage(CommitLogs logs, LogCursor cursor, long to) {
      int max = (int) Math.min(PAGE_RECORDS, to - cursor.offset());
      return max == 0
          ? List.of()
          : RecordConversion.recordsOf(
              PageReads.await(() -> logs.call(_ -> cursor.require(max, LogCursor.MAX_PAGE_BYTES))));
    }

    @Override
    public ComputationCost estimateCost(LogRange range) {
      return ComputationCost.UNKNOWN.withInputBytes(range.bytes());
    }
  }
}

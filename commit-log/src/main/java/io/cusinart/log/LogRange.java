package io.cusinart.log;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Consecutive records of one log, as a partition of a dataset. Immutable.
 *
 * @param number tells the log from a later one of the same name
 * @param to the offset after the last record
 * @param bytes the size of the records if they are of the log's average size
 */
record LogRange(String log, long number, long from, long to, long bytes) {

  /** A partition has about this size or this many records, which outweigh the cost of a task. */
  private static final double PARTITION_BYTES = 8 << 20;

  private static final double PARTITION_RECORDS = 100_000;

  /** Larger ranges get larger partitions, since a shuffle has a part for each pair of tasks. */
  private static final int MAX_PARTITIONS = 4_096;

  /**
   * Returns a range of a log.
   *
   * @throws RuntimeFailure.Invalid unless the log has all its records
   */
  static LogRange of(LogStatus log, long from, long to) {
    if (from < log.getFirst() || from > to || to > log.getNext()) {
      throw new RuntimeFailure.Invalid(
          "the range from %s to %s must ascend, and lie within that of [%s], from %s to %s"
              .formatted(from, to, log.getName(), log.getFirst(), log.getNext()));
    }
    double share = (double) (to - from) / Math.max(1, log.getNext() - log.getFirst());
    return new LogRange(
        log.getName(), log.getNumber(), from, to, (long) (share * log.getSizeBytes()));
  }

  /** Divides this range into at least one partition. Their lengths differ by at most one. */
  List<LogRange> divide() {
    long records = to - from;
    double wanted = Math.ceil(Math.max(bytes / PARTITION_BYTES, records / PARTITION_RECORDS));
    long count = Math.clamp(Math.min((long) wanted, records), 1, MAX_PARTITIONS);
    return LongStream.range(0, count)
        .mapToObj(
            i -> new LogRange(log, number, startOf(i, count), startOf(i + 1, count), bytes / count))
        .toList();
  }

  private long startOf(long index, long count) {
    long records = to - from;
    return from + index * (records / count) + Math.min(index, records % count);
  }
}

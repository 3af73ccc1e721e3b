package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.log.internal.proto.StateProto.LogStatus;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The division of a range of records into partitions. */
@Tag("pure")
final class LogRangeTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, 1",
    "5, 6, 1000000000, 1",
    "0, 250001, 1000, 3",
    "7, 107, 100000000, 12",
    "100000000000000000, 900000000000000001, 9000000000000000000, 4096"
  })
  void partitionsCoverTheRangeWithoutGaps(long first, long next, long bytes, int count) {
    var log = LogStatus.newBuilder().setFirst(first).setNext(next).setSizeBytes(bytes).build();

    List<LogRange> partitions = LogRange.of(log, first, next).divide();

    assertThat(partitions).hasSize(count);
    long offset = first;
    for (LogRange each : partitions) {
      assertThat(each.from()).isEqualTo(offset);
      assertThat(each.to() - each.from() - (next - first) / count).isBetween(0L, 1L);
      offset = each.to();
    }
    assertThat(offset).isEqualTo(next);
  }
}

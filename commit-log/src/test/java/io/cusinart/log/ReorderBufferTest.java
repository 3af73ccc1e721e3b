package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.log.ReorderBuffer.Output;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order and the limit of a processor's outputs. */
final class ReorderBufferTest {

  private static final int MAX_BYTES = 10_000;
  private static final List<Long> OFFSETS = LongStream.range(7, 207).boxed().toList();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void outputsOfAnyOrderLeaveInOrderAndThoseThatWaitKeepTheLimit(long seed) {
    var random = new Random(seed);
    var lacking = new TreeSet<>(OFFSETS);
    var buffer = new ReorderBuffer(OFFSETS.getFirst(), MAX_BYTES, lacking::add);
    var output = Optional.of(RecordConversion.toMessage(CommitLogRecord.of("x".repeat(997))));
    var taken = new ArrayList<Long>();
    for (int round = 0; round < OFFSETS.size(); round++) {
      var open = new ArrayList<>(lacking);
      Collections.shuffle(open, random);
      for (long offset : open) {
        lacking.remove(offset);
        buffer.add(new Output(offset, output, Optional.empty(), Optional.empty()));
        while (buffer.hasNext()) {
          buffer.take(3_000).forEach(each -> taken.add(each.offset()));
        }
        int waiting = OFFSETS.size() - lacking.size() - taken.size();
        assertThat(waiting).isLessThanOrEqualTo(MAX_BYTES / 1_000);
      }
    }
    assertThat(taken).isEqualTo(OFFSETS);
  }
}

package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import io.cusinart.log.ReorderBuffer.Output;
import io.cusinart.log.v1.LogProto;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which records a processor starts, and how much it holds. */
@Tag("pure")
final class RecordWindowTest {

  /** It has room for 16 running records, and for 4 MiB of outputs. */
  private static final long HEAP_BYTES = 64 << 20;

  private static final Optional<LogProto.Record> LARGE =
      Optional.of(RecordConversion.toMessage(CommitLogRecord.of(null, new byte[1_000_000])));

  private final RecordWindow window = new RecordWindow(0, true, HEAP_BYTES);

  private static CommitLogRecord recordOf(long offset, String key) {
    return new CommitLogRecord(offset, key.getBytes(UTF_8), null, List.of(), 0);
  }

  private static Output outputOf(long offset, Optional<LogProto.Record> result) {
    return new Output(offset, result, Optional.empty(), Optional.empty());
  }

  private void add(String... keys) {
    window.add(IntStream.range(0, keys.length).mapToObj(i -> recordOf(i, keys[i])).toList());
  }

  private List<Long> start() {
    return window.start().stream().map(CommitLogRecord::offset).toList();
  }

  private void finish(long offset) {
    window.finish(outputOf(offset, Optional.empty()));
  }

  @Test
  void firstOpenRecordOfEachKeyRunsAndThoseWithoutAKeyShareOne() {
    add("a", "b", "a", "b", "b", "", "");
    window.add(List.of(new CommitLogRecord(7, null, null, List.of(), 0)));
    assertThat(start()).containsExactly(0L, 1L, 5L);

    finish(1);
    finish(5);
    assertThat(start()).containsExactly(3L, 6L);
    finish(6);
    assertThat(start()).containsExactly(7L);
  }

  @Test
  void repeatedRecordHoldsBackOnlyItsKey() {
    add("a", "b", "a", "b");
    window.pause(window.start().getFirst(), 500);
    finish(1);

    window.resume(499);
    assertThat(start()).containsExactly(3L);
    window.resume(500);
    assertThat(start()).containsExactly(0L);
  }

  @Test
  void fatalFailureHoldsBackOnlyLaterRecords() {
    add("a", "a", "b", "b", "a");
    assertThat(start()).containsExactly(0L, 2L);
    var fatal = Optional.<RuntimeFailure>of(new RuntimeFailure.Invalid("bad"));

    window.finish(new Output(2, Optional.empty(), Optional.empty(), fatal));
    finish(0);
    assertThat(start()).containsExactly(1L);
    finish(1);
    assertThat(start()).isEmpty();
  }

  @Test
  void otherKeysPassASlowRecordUntilTheWindowIsFull() {
    window.add(List.of(recordOf(0, "slow")));
    assertThat(start()).containsExactly(0L);

    long read = 1;
    for (; window.hasRoom(); read++) {
      window.add(List.of(recordOf(read, "fast")));
      assertThat(start()).containsExactly(read);
      finish(read);
    }

    assertThat(read).isEqualTo(RecordWindow.MAX_RECORDS);
    assertThat(window.take()).isEmpty();
  }

  @Test
  void largeRecordsFillTheWindow() {
    window.add(List.of(CommitLogRecord.of(null, new byte[1 << 20])));

    assertThat(window.hasRoom()).isFalse();
  }

  @Test
  void largeOutputsBehindASlowRecordStopOthersInsteadOfBeingDropped() {
    window.add(LongStream.range(0, 100).mapToObj(i -> recordOf(i, "key" + i)).toList());
    assertThat(start()).containsExactly(0L, 1L, 2L, 3L);

    LongStream.of(1, 2, 3).forEach(each -> window.finish(outputOf(each, LARGE)));

    assertThat(start()).isEmpty();
  }

  @Test
  void outputsWaitForOthersOnlyWhileRecordsRun() {
    add("a", "b");
    assertThat(start()).hasSize(2);

    finish(0);
    assertThat(window.isCommitDue()).isFalse();
    finish(1);
    assertThat(window.isCommitDue()).isTrue();
  }

  /** Bursts of large outputs make the buffer drop some, also while their successors run. */
  @ParameterizedTest
  @ValueSource(ints = {2, 7, 40})
  void keysKeepTheirOrderAcrossRepeatsAndDroppedOutputs(int keys) {
    var random = new Random(TestSeed.get());
    int count = 3_000;
    var previous = new HashMap<Long, Long>();
    var lastOfKey = new HashMap<Integer, Long>();
    var keyOf = random.ints(count, 0, keys).toArray();
    for (long offset = 0; offset < count; offset++) {
      previous.put(offset, lastOfKey.getOrDefault(keyOf[(int) offset], -1L));
      lastOfKey.put(keyOf[(int) offset], offset);
      window.add(List.of(recordOf(offset, "key" + keyOf[(int) offset])));
    }
    var running = new HashMap<Integer, CommitLogRecord>();
    var lastDone = new HashMap<Integer, Long>();
    var taken = new ArrayList<Long>();

    for (int step = 0; !window.isEmpty(); step++) {
      assertThat(step).isLessThan(100 * count);
      window.resume(step);
      for (CommitLogRecord each : window.start()) {
        int key = keyOf[(int) each.offset()];
        assertThat(running.put(key, each)).isNull();
        assertThat(lastDone.getOrDefault(key, -1L))
            .isGreaterThanOrEqualTo(previous.get(each.offset()));
      }
      assertThat(running.size()).isLessThanOrEqualTo(17);
      int key = random.nextInt(keys);
      CommitLogRecord ended = running.remove(key);
      if (ended != null && random.nextInt(20) == 0) {
        window.pause(ended, step + 30);
      } else if (ended != null) {
        lastDone.put(key, ended.offset());
        window.finish(outputOf(ended.offset(), step % 400 < 60 ? LARGE : Optional.empty()));
      }
      while (window.isFull() || window.isCommitDue()) {
        window.take().forEach(each -> taken.add(each.offset()));
      }
    }

    assertThat(taken).isEqualTo(LongStream.range(0, count).boxed().toList());
    assertThat(lastDone).isEqualTo(lastOfKey);
  }
}

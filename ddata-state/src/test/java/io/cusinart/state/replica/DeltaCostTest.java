package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.state.BranchCounts;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts the work of replicating and storing the change of one element in a large bucket. */
final class DeltaCostTest {

  private static final int ENTRIES = 40_000;

  @Test
  void noStepForOneElementWalksItsBucket() throws ReflectiveOperationException {
    Map<String, Long> branches = BranchCounts.measure(Steps.class, ENTRIES);

    assertThat(branches.values())
        .as("%s", branches)
        .allMatch(each -> each > 0 && each < ENTRIES / 2);
  }

  static final class Steps implements IntFunction<Map<String, IntConsumer>> {

    private final SpreadIndex index = new SpreadIndex(_ -> {});
    private Bucket before = Bucket.EMPTY;
    private Bucket after = Bucket.EMPTY;
    private Bucket delta = Bucket.EMPTY;

    @Override
    public Map<String, IntConsumer> apply(int size) {
      DeltaBuilder all = newBuilder();
      IntStream.range(0, size).forEach(i -> all.put(keyOf(i), EncodedValue.EMPTY));
      after = all.delta();
      return Map.of(
          "1 merge", this::changeElement,
          "2 merge again", _ -> assertThat(after.join(delta)).isSameAs(after),
          "3 index", _ -> index.onChanged(0, after),
          "4 store", _ -> assertThat(after.deltaSince(before)).isEqualTo(delta),
          "5 compare", _ -> assertThat(after.checksum()).isNotEqualTo(before.checksum()),
          "6 reply to a read", _ -> delta = BucketDiff.of(after, before.context(), 1_000).delta(),
          "7 merge the reply", _ -> assertThat(before.join(delta).size()).isEqualTo(after.size()));
    }

    private void changeElement(int round) {
      DeltaBuilder builder = newBuilder();
      switch (round % 3) {
        case 0 -> builder.remove(keyOf(700 * round));
        case 1 -> builder.put(keyOf(700 * round), EncodedValue.EMPTY);
        default -> builder.put(keyOf(-round), EncodedValue.EMPTY);
      }
      before = after;
      delta = builder.delta();
      after = before.join(delta);
    }

    private DeltaBuilder newBuilder() {
      return new DeltaBuilder(after, new DeltaBuilder.Author(1, 0, "", 0, 0));
    }

    private static EntryKey keyOf(int number) {
      return new EntryKey(
          "set", 3, new EncodedValue(("e" + number).getBytes(StandardCharsets.UTF_8)));
    }
  }
}

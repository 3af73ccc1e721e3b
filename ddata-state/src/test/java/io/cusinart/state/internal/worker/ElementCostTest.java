package io.cusinart.state.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.state.BranchCounts;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.handles.ElementKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Counts the work of the calls for one record in a bucket that two large maps share. */
final class ElementCostTest {

  private static final int ENTRIES = 20_000;

  @Test
  void noCallForOneElementWalksItsBucket() throws ReflectiveOperationException {
    Map<String, Long> branches = BranchCounts.measure(Calls.class, ENTRIES);

    assertThat(branches.values())
        .as("%s", branches)
        .allMatch(each -> each > 0 && each < ENTRIES / 2);
  }

  static final class Calls implements IntFunction<Map<String, IntConsumer>> {

    private static final EntryKey NAME = new EntryKey("map", 4);

    private Bucket bucket = Bucket.EMPTY;

    @Override
    public Map<String, IntConsumer> apply(int size) {
      changeBucket(builder -> {
        for (int i = 0; i < size / 2; i++) {
          var written = new Written(EncodedValue.EMPTY, 0, ElementTag.toText(keyOf(i).tag()), 0);
          builder.put(NAME.withField(keyOf(i).encoded()), written);
          builder.put(new EntryKey("other", 4, keyOf(i).encoded()), written);
        }
      });
      return Map.of(
          "add", round -> putElement(size + round),
          "overwrite", round -> putElement(100 * round),
          "find", round -> findElement(100 * round + 1, 1),
          "find absent", round -> findElement(-1 - round, 0),
          "remove", round -> removeElement(100 * round + 2),
          "remove absent", round -> removeElement(-1 - round));
    }

    private static ElementKey keyOf(int number) {
      var encoded = new EncodedValue(("e" + number).getBytes(StandardCharsets.UTF_8));
      return new ElementKey(
          encoded, ElementTag.of(number * 0x9e3779b9, ElementTag.shapeOf(1, 1)), _ -> false);
    }

    private void findElement(int number, int expected) {
      assertThat(keyOf(number).entriesIn(NAME, List.of(bucket), 0)).hasSize(expected);
    }

    private void putElement(int number) {
      var placement = new ElementPlacement(NAME, 0, _ -> bucket, false);
      placement.put(keyOf(number), EncodedValue.EMPTY);
      var _ = placement.fitsAtHome();
      changeBucket(placement.part(0)::applyTo);
    }

    private void removeElement(int number) {
      changeBucket(builder -> keyOf(number).remove(NAME, builder, _ -> true));
    }

    private void changeBucket(Consumer<DeltaBuilder> change) {
      var builder = new DeltaBuilder(bucket, new DeltaBuilder.Author(1, 0, "", 0, 0));
      change.accept(builder);
      builder.declareIfEmptied(NAME);
      bucket = bucket.join(builder.delta());
      assertThat(bucket.memoryBytes()).isPositive();
    }
  }
}

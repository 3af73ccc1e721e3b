package io.cusinart.state.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.state.BranchCounts;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.OverwrittenEntries;
import io.cusinart.state.internal.handles.ElementCount;
import io.cusinart.state.internal.handles.EntryRange;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a count which builds on the previous one is exact, and reads little. */
final class CollectionCountTest {
  private static final EntryKey NAME = new EntryKey("map", 4);
  private static final EntryKey OTHER_NAME = new EntryKey("other", 4);
  private static final int HOME = 0;

  /** The buckets of a replica. An element is a number, which may have several encodings. */
  private static final class Buckets {
    final Map<Integer, Bucket> all = new TreeMap<>(Map.of(HOME, Bucket.EMPTY));
    long nowMillis = 1_000;
    private @Nullable CollectionCount last;

    void change(int part, Consumer<DeltaBuilder> change) {
      Bucket before = all.getOrDefault(part, Bucket.EMPTY);
      var builder = new DeltaBuilder(before, new DeltaBuilder.Author(part + 1, 0, "", 0, 0));
      change.accept(builder);
      all.put(part, before.join(builder.delta()));
    }

    void put(int part, EntryKey key, long tag, long expiry) {
      var written = new Written(EncodedValue.EMPTY, nowMillis, ElementTag.toText(tag), expiry);
      change(part, builder -> builder.put(key, written));
    }

    ElementCount count(EntryKey name, int[] others) {
      var parts = new CollectionCount.Parts(name, bucket(HOME), others, this::bucket);
      last = CollectionCount.of(parts, nowMillis, last);
      return last.result();
    }

    private Bucket bucket(int part) {
      return all.getOrDefault(part, Bucket.EMPTY);
    }

    int[] othersOf(EntryKey name) {
      return all.keySet().stream()
          .filter(part -> part != HOME && bucket(part).containsName(name))
          .mapToInt(Integer::intValue)
          .toArray();
    }

    /** Returns the elements as a read of the whole collection finds them. */
    Set<Integer> read(EntryKey name) {
      var found = new HashSet<Integer>();
      for (Bucket part : OverwrittenEntries.hide(name, HOME, all).values()) {
        EntryRange.of(part, name).forEachLive(nowMillis, (each, _) -> found.add(decode(each)));
      }
      return found;
    }
  }

  private static EncodedValue encode(int element, int variant) {
    return new EncodedValue(ByteBuffer.allocate(8).putInt(element).putInt(variant).array());
  }

  private static int decode(EncodedValue element) {
    return ByteBuffer.wrap(element.array()).getInt();
  }

  private static int sizeOf(ElementCount count) {
    return count.distinct()
        + count.undecided().stream()
            .map(CollectionCountTest::decode)
            .collect(Collectors.toSet())
            .size();
  }

  @Test
  void sizeEqualsThatOfAReadAfterEachRandomStep() {
    var random = new Random(TestSeed.get());
    for (int history = 0; history < 200; history++) {
      var buckets = new Buckets();
      boolean records = random.nextBoolean();
      boolean expiring = random.nextBoolean();
      for (int step = 0; step < 200; step++) {
        makeStep(buckets, random, records, expiring);
        EntryKey name = random.nextInt(20) == 0 ? OTHER_NAME : NAME;

        assertThat(sizeOf(buckets.count(name, buckets.othersOf(name))))
            .as("history %s, step %s", history, step)
            .isEqualTo(buckets.read(name).size());
      }
    }
  }

  /** Odd elements may be records, which have two encodings and share their hashes in pairs. */
  private static void makeStep(Buckets buckets, Random random, boolean records, boolean expiring) {
    int element = random.nextInt(16);
    boolean isRecord = records && element % 2 == 1;
    int hash = element / 4;
    long tag = isRecord ? ElementTag.of(hash, ElementTag.shapeOf(1, 1)) : ElementTag.ONE_ENCODING;
    int part = random.nextInt(5) == 0 ? HOME : 1 + hash;
    EntryKey key =
        (random.nextInt(10) == 0 ? OTHER_NAME : NAME)
            .withField(encode(element, isRecord ? random.nextInt(2) : 0));
    long expiry = expiring && random.nextBoolean() ? buckets.nowMillis + random.nextInt(1, 20) : 0;
    switch (random.nextInt(10)) {
      case 0, 1, 2, 3 -> buckets.put(part, key, tag, expiry);
      case 4, 5 -> buckets.change(part, builder -> builder.remove(key));
      case 6 -> buckets.nowMillis -= random.nextInt(4);
      default -> buckets.nowMillis += random.nextInt(5);
    }
  }

  @Test
  void countReadsOnlyTheBucketsThatHaveChanged() throws ReflectiveOperationException {
    int size = 20_000;

    Map<String, Long> branches = BranchCounts.measure(Counts.class, size);

    // Reading an entry takes more than ten branches.
    assertThat(branches.values()).as("%s", branches).allMatch(each -> each > 0 && each < 2L * size);
  }

  static final class Counts implements IntFunction<Map<String, IntConsumer>> {
    private static final int PARTS = 200;

    @Override
    public Map<String, IntConsumer> apply(int size) {
      var calls = new TreeMap<String, IntConsumer>();
      addCalls(calls, "strings", size, ElementTag.ONE_ENCODING, 0);
      addCalls(calls, "records", size, ElementTag.shapeOf(1, 1), 0);
      addCalls(calls, "expiring", size, ElementTag.ONE_ENCODING, 1_000_000);
      return calls;
    }

    private static void addCalls(
        Map<String, IntConsumer> calls, String kind, int size, int shape, long expiry) {
      var buckets = new Buckets();
      for (int i = 0; i < size; i++) {
        buckets.put(i % PARTS, NAME.withField(encode(i, 0)), ElementTag.of(i, shape), expiry);
      }
      int[] others = buckets.othersOf(NAME);
      calls.put(
          kind + " after a put",
          round -> {
            int added = size + round;
            buckets.put(
                1 + round, NAME.withField(encode(added, 0)), ElementTag.of(added, shape), expiry);
            assertThat(sizeOf(buckets.count(NAME, others))).isEqualTo(added + 1);
          });
      calls.put(kind + " again", _ -> buckets.count(NAME, others));
    }
  }
}

package io.cusinart.state.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.internal.ElementTag;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

/**
 * Compares the derived sums and indexes with a walk through all entries, while the buckets of three
 * replicas grow to many chunks and shrink again. Deltas are reordered and repeated.
 */
final class BucketIndexesTest {

  private static final int STEPS = 3_000;
  private static final List<EntryKey> NAMES =
      List.of(new EntryKey("a", 3), new EntryKey("a", 4), new EntryKey("größe", 3));
  private static final List<Integer> SHAPES =
      List.of(
          0,
          ElementTag.ONE_ENCODING,
          ElementTag.shapeOf(1, 1),
          ElementTag.shapeOf(1, 2),
          ElementTag.shapeOf(2, 1));

  private final Random random = new Random(TestSeed.get());
  private final List<Bucket> replicas = new ArrayList<>(Collections.nCopies(3, Bucket.EMPTY));
  private final List<Bucket> deltas = new ArrayList<>();

  @Test
  void derivedVersionsAgreeWithAWalk() {
    int largest = 0;
    for (int step = 0; step < STEPS; step++) {
      int replica = random.nextInt(replicas.size());
      Bucket before = replicas.get(replica);
      Bucket delta = nextDelta(replica, step < STEPS / 2);
      Bucket after = before.join(delta);
      Bucket walked = BucketJoin.join(before, delta);

      assertThat(after).as("step %s of seed %s", step, TestSeed.get()).isEqualTo(walked);
      assertThat(after.isSameObject(before)).isEqualTo(walked.isSameObject(before));
      assertThat(BucketJoin.join(before, after.deltaSince(before))).isEqualTo(after);
      assertThat(after.memoryBytes()).isEqualTo(walked.memoryBytes());
      assertThat(after.checksum()).isEqualTo(walked.checksum());
      assertThat(after.checksum() == before.checksum()).isEqualTo(after.equals(before));
      checkDots(after, pick(deltas).context());
      checkCollection(after, pick(NAMES), nextTag());
      replicas.set(replica, after);
      largest = Math.max(largest, after.size());
    }
    assertThat(largest).isGreaterThan(4 * SortedPairs.CHUNK_PAIRS);
  }

  @Test
  void checksumKeepsItsValue() {
    var builder = new DeltaBuilder(Bucket.EMPTY, new DeltaBuilder.Author(7, 0, "", 0, 9));
    builder.increment(new EntryKey("counter", 2), 5);
    builder.put(NAMES.getFirst(), EncodedValue.EMPTY);

    assertThat(builder.delta().checksum()).isEqualTo(0xecb3cf4ecb5db14bL);
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private long nextTag() {
    int shape = pick(SHAPES);
    return shape == 0 ? ElementTag.NONE : ElementTag.of(random.nextInt(-3, 3), shape);
  }

  private Bucket nextDelta(int replica, boolean grows) {
    if (!deltas.isEmpty() && random.nextBoolean()) {
      return pick(random.nextInt(100) == 0 ? replicas : deltas);
    }
    Bucket bucket = replicas.get(replica);
    var builder = new DeltaBuilder(bucket, new DeltaBuilder.Author(replica - 1L, 0, "", 0, 0));
    for (int left = random.nextInt(1, 5); left > 0; left--) {
      if (bucket.size() > 0 && random.nextInt(10) < (grows ? 1 : 9)) {
        builder.remove(bucket.keyAt(random.nextInt(bucket.size())));
      } else if (random.nextInt(5) == 0) {
        builder.increment(new EntryKey("c" + random.nextInt(20), 2), 1);
      } else {
        var value = new EncodedValue(new byte[random.nextInt(4)]);
        builder.put(
            pick(NAMES).withField(new EncodedValue(new byte[] {(byte) random.nextInt()})),
            new Written(value, 0, ElementTag.toText(nextTag()), 0));
      }
    }
    deltas.add(builder.delta());
    return deltas.getLast();
  }

  private static List<EntryKey> keysWhere(Bucket bucket, BiPredicate<EntryKey, DotStore> matches) {
    var keys = new ArrayList<EntryKey>();
    bucket.forEach((key, store) -> {
      if (matches.test(key, store)) {
        keys.add(key);
      }
    });
    return keys;
  }

  private static void checkDots(Bucket bucket, CausalContext dots) {
    var found = new ArrayList<EntryKey>();
    bucket.forEachWrittenIn(dots, (key, _) -> found.add(key));
    assertThat(found).isEqualTo(keysWhere(bucket, (_, store) -> store.countIn(dots) > 0));

    var values = new ArrayList<Dot>();
    NAMES.forEach(name ->
        bucket.forEachOf(
            name, (_, store) -> store.writes().forEach(each -> values.add(each.dot()))));
    assertThat(bucket.valueDots()).isEqualTo(CausalContext.ofDots(values));
  }

  private static void checkCollection(Bucket bucket, EntryKey name, long tag) {
    Bucket own = bucket.extract(name);
    List<EntryKey> edited = keysWhere(own, (_, store) -> ElementTag.isEdited(tag, store.tag()));

    assertThat(bucket.bytesOfCollection(name)).isEqualTo(own.bytes());
    assertThat(bucket.candidatesFor(name, tag))
        .isEqualTo(keysWhere(own, (_, store) -> ElementTag.mayBeEqual(tag, store.tag())));
    assertThat(bucket.sampleEdited(name, tag, 4))
        .hasSize(Math.min(4, edited.size()))
        .isSubsetOf(edited);
  }
}

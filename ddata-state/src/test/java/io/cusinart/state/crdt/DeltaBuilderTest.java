package io.cusinart.state.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests single updates in cases that simpler data types get wrong. */
final class DeltaBuilderTest {

  private static final EntryKey VISITS = new EntryKey("visits", 2);
  private static final long FLOOR = 1_000;

  private static DeltaBuilder.Author author(long replica, long floor, long now, long expires) {
    return new DeltaBuilder.Author(replica, floor, "node-" + replica, now, expires);
  }

  private static Bucket after(Bucket before, long replica, Consumer<DeltaBuilder> change) {
    return after(before, author(replica, 0, 10, 0), change);
  }

  private static Bucket after(
      Bucket before, DeltaBuilder.Author author, Consumer<DeltaBuilder> change) {
    var builder = new DeltaBuilder(before, author);
    change.accept(builder);
    return before.join(builder.delta());
  }

  private static long sum(Bucket bucket) {
    return History.actual(bucket).getOrDefault(VISITS, 0L);
  }

  private static EncodedValue bytes(int value) {
    return new EncodedValue(new byte[] {(byte) value});
  }

  /** Turns red when deleting a counter also removes the dot of a replica that goes on counting. */
  @Test
  void incrementConcurrentWithDeleteIsAllThatRemainsOfACounter() {
    Bucket counted = after(Bucket.EMPTY, 1, builder -> builder.increment(VISITS, 100));
    Bucket deleted = after(counted, 2, builder -> builder.remove(VISITS));
    Bucket countedOn = after(counted, 1, builder -> builder.increment(VISITS, 5));

    assertThat(sum(deleted)).isZero();
    assertThat(sum(deleted.join(countedOn))).isEqualTo(5);
  }

  @Test
  void deletedCountIsGoneOnceItsReplicaHasRemovedIt() {
    Bucket counted = after(Bucket.EMPTY, 1, builder -> builder.increment(VISITS, 100));
    Bucket deleted = after(counted, 2, builder -> builder.remove(VISITS));
    Bucket swept = after(deleted, 1, builder -> builder.removeDeletedCounts(VISITS));

    assertThat(deleted.size()).isOne();
    assertThat(swept.size()).isZero();
    assertThat(counted.join(swept).size()).isZero();
  }

  @Test
  void removedElementStaysRemovedWhenItsNameIsUsedAgain() {
    EntryKey old = VISITS.withField(bytes(1));
    EntryKey next = VISITS.withField(bytes(2));
    Bucket full = after(Bucket.EMPTY, 1, builder -> builder.put(old, EncodedValue.EMPTY));
    Bucket removed = after(full, 2, builder -> builder.remove(old));
    Bucket again = after(removed, 2, builder -> builder.put(next, EncodedValue.EMPTY));

    assertThat(History.actual(full.join(again))).containsOnlyKeys(next);
  }

  @Test
  void expiredCounterRestartsAtZero() {
    Bucket counted =
        after(Bucket.EMPTY, author(1, 0, 10, 20), builder -> builder.increment(VISITS, 100));
    Bucket later = after(counted, author(1, 0, 20, 30), builder -> builder.increment(VISITS, 1));

    assertThat(sum(later)).isOne();
  }

  /** Turns red when a replica continues counting at a dot of its previous run. */
  @Test
  void replicaRestartedWithStaleCountLosesNoIncrement() {
    Bucket early = after(Bucket.EMPTY, 1, builder -> builder.increment(VISITS, 1));
    Bucket whole = after(early, 1, builder -> builder.increment(VISITS, 10));
    Bucket restarted =
        after(early, author(1, FLOOR, 10, 0), builder -> builder.increment(VISITS, 5));

    assertThat(sum(restarted.join(whole))).isEqualTo(16);
  }

  @Test
  void appendKeepsTheLatestValuesWithinTheCountLimit() {
    Bucket bucket = Bucket.EMPTY;
    for (int i = 1; i <= 5; i++) {
      int value = i;
      bucket =
          after(
              bucket,
              author(1, 0, i, 0),
              builder -> builder.append(VISITS, bytes(value), 2, 1_000));
    }

    assertThat(bucket.get(VISITS).orElseThrow().writes())
        .extracting(each -> ((DotValue.Written) each.content()).value())
        .containsExactly(bytes(4), bytes(5));
  }

  /** Turns red when only the number of values is limited. */
  @Test
  void appendKeepsTheLatestValuesWithinTheByteLimit() {
    Bucket bucket = Bucket.EMPTY;
    for (int i = 1; i <= 5; i++) {
      var value = new EncodedValue(new byte[400]);
      bucket =
          after(bucket, author(1, 0, i, 0), builder -> builder.append(VISITS, value, 10, 1_000));
    }

    assertThat(bucket.get(VISITS).orElseThrow().writes()).hasSize(2);
  }

  /** Turns red when a name keeps its kind only if one node removes the last known element. */
  @Test
  void setEmptiedByTwoNodesTogetherKeepsItsKind() {
    EntryKey set = new EntryKey("visits", 3);
    Bucket full =
        after(
            Bucket.EMPTY,
            1,
            builder -> {
              builder.put(set.withField(bytes(1)), EncodedValue.EMPTY);
              builder.put(set.withField(bytes(2)), EncodedValue.EMPTY);
            });
    Bucket one = after(full, 1, builder -> remove(builder, set, 1));
    Bucket other = after(full, 2, builder -> remove(builder, set, 2));

    Bucket empty = one.join(other);

    assertThat(empty.kindOf("visits", 10)).isEqualTo(3);
    assertThat(after(empty, 2, builder -> builder.removeAll("visits")).kindOf("visits", 10))
        .isZero();
  }

  private static void remove(DeltaBuilder builder, EntryKey set, int element) {
    builder.remove(set.withField(bytes(element)));
    builder.declareIfEmptied(set);
  }

  /** Turns red when the record of an emptied name's kind expires before or after the name. */
  @Test
  void emptiedNameLosesItsKindWhenItsTimeToLiveEnds() {
    Bucket counted =
        after(Bucket.EMPTY, author(1, 0, 10, 20), builder -> builder.increment(VISITS, 1));
    Bucket empty =
        after(
            counted,
            author(1, 0, 15, 25),
            builder -> {
              builder.remove(VISITS);
              builder.declareIfEmptied(VISITS);
            });

    assertThat(empty.kindOf("visits", 24)).isEqualTo(2);
    assertThat(empty.kindOf("visits", 25)).isZero();
  }
}

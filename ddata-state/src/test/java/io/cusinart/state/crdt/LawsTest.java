package io.cusinart.state.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the algebraic laws of merging for generated buckets, whatever was lost, delayed or
 * repeated. A failure tells its seed, and {@code -Dcusinart.test.seed} repeats it.
 */
final class LawsTest {

  private static final int FEW = 3_000;
  private static final int MANY = 100_000;

  /**
   * Turns red when a join keeps a write that the other side has removed, or when a delta has the
   * dots of unchanged writes.
   */
  @ParameterizedTest
  @EnumSource
  void mergeIsCommutativeAssociativeAndIdempotent(History.Type type) {
    check(FEW, random -> checkLaws(type, random));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void mergeIsCommutativeAssociativeAndIdempotentInManyCases(History.Type type) {
    check(MANY, random -> checkLaws(type, random));
  }

  private static void check(int cases, Consumer<Random> one) {
    long first = TestSeed.get();
    for (long seed = first; seed < first + cases; seed++) {
      try {
        one.accept(new Random(seed));
      } catch (RuntimeException | AssertionError failed) {
        throw new AssertionError("with cusinart.test.seed=" + seed, failed);
      }
    }
  }

  private static void checkLaws(History.Type type, Random random) {
    History history = History.of(type, random, random.nextInt(2, 25));
    Bucket a = history.replicas.get(0);
    Bucket b = history.replicas.get(1);
    Bucket c = history.replicas.get(2);
    Bucket all = a.join(b).join(c);

    assertThat(a.join(b)).as("commutative").isEqualTo(b.join(a));
    assertThat(a.join(b.join(c))).as("associative").isEqualTo(all);
    assertThat(all.join(a)).as("idempotent").isSameAs(all);
    assertThat(joinDeltas(history.deltas, random)).as("deltas equal the whole").isEqualTo(all);
    assertThat(a.join(all.deltaSince(a))).as("a delta completes a replica").isEqualTo(all);
    Bucket some = joinDeltas(history.deltas.subList(0, history.deltas.size() / 2), random);
    assertThat(some.join(all.deltaSince(some)))
        .as("a delta completes a replica with gaps")
        .isEqualTo(all);
    assertThat(all.deltaSince(all)).as("no delta between equal buckets").isEqualTo(Bucket.EMPTY);
    checkSmallJoins(a, history.deltas);
    assertThat(History.actual(all)).as("nothing lost or resurrected").isEqualTo(history.expected());
  }

  /** The join of a small delta reads only some entries, and derives the sizes of its result. */
  private static void checkSmallJoins(Bucket first, List<Bucket> deltas) {
    Bucket bucket = first;
    for (Bucket delta : deltas) {
      Bucket expected = BucketJoin.join(bucket, delta);
      bucket = bucket.join(delta);
      assertThat(bucket).isEqualTo(expected);
      assertThat(bucket.bytes()).isEqualTo(expected.bytes());
      assertThat(bucket.memoryBytes()).isEqualTo(expected.memoryBytes());
      assertThat(bucket.tags()).isEqualTo(expected.tags());
    }
  }

  /** Joins deltas in random order, some twice, some grouped first. */
  private static Bucket joinDeltas(List<Bucket> sent, Random random) {
    List<Bucket> deltas = new ArrayList<>(sent);
    deltas.addAll(sent.subList(0, sent.size() / 3));
    Collections.shuffle(deltas, random);
    Bucket one = Bucket.EMPTY;
    Bucket group = Bucket.EMPTY;
    for (Bucket delta : deltas) {
      if (random.nextBoolean()) {
        group = group.join(delta);
      } else {
        one = one.join(delta);
      }
    }
    return random.nextBoolean() ? one.join(group) : group.join(one);
  }
}

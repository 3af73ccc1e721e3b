package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Parts;
import io.cusinart.api.Shared;
import io.cusinart.api.SharedResult;
import io.cusinart.api.TaskContext;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Functions that count in a list, an array or a plain object. The lengths select the ways in which
 * values are copied. The tasks run on their own submitter.
 */
@Tag("cluster")
@Tag("slow")
@ParameterizedClass
@CsvSource({
  "list,1", "list,200", "list,5000",
  "array,1", "array,200", "array,50000",
  "plain,1", "plain,200", "plain,50000"
})
final class ModifiedInPlaceTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(1)
          .withSetting("cusinart.execution.cpu-threads", "2")
          .withSetting("cusinart.serialization.allow", Tally.class.getName());

  private static final int PARTITIONS = 6;
  private static final Options RETRIED = Options.DEFAULT.withRetryOfFailures();

  private static final class Tally {
    long[] counts = {};
  }

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();
  private final Object original;

  /** Enough partitions of a small value to be sent in batches. */
  private final int manyPartitions;

  ModifiedInPlaceTest(String kind, int length) {
    manyPartitions = length == 1 ? 3_000 : PARTITIONS;
    original =
        switch (kind) {
          case "list" -> new ArrayList<>(Collections.nCopies(length, 0L));
          case "array" -> new long[length];
          default -> {
            var tally = new Tally();
            tally.counts = new long[length];
            yield tally;
          }
        };
  }

  private static long countOf(Object value) {
    return switch (value) {
      case long[] array -> array[0];
      case Tally tally -> tally.counts[0];
      default -> (Long) ((List<?>) value).getFirst();
    };
  }

  @SuppressWarnings("unchecked") // The constructor creates no other list.
  private static Object add(Object value, long more) {
    switch (value) {
      case long[] array -> array[0] += more;
      case Tally tally -> tally.counts[0] += more;
      default -> ((List<Long>) value).set(0, countOf(value) + more);
    }
    return value;
  }

  private static long increment(Object value) {
    return countOf(add(value, 1));
  }

  /** Counts the merges, so that zeros show whether they are one object. */
  private static Object merge(Object first, Object second) {
    return add(first, countOf(second) + 1);
  }

  private static long incrementAndFailOnce(Object value, TaskContext task) {
    long count = increment(value);
    if (task.attempt() == 1) {
      throw new IllegalStateException("after the change");
    }
    return count;
  }

  private Dataset<Integer> numbers(int count) {
    return Dataset.of(engine, IntStream.range(0, count).boxed().toList(), PARTITIONS);
  }

  @AfterEach
  void checkObjectOfProgram() {
    assertThat(countOf(original)).isZero();
  }

  @Test
  void eachPartitionOfAggregateBeginsWithTheCapturedZero() {
    Object zero = original;

    Object sum =
        numbers(24).aggregate(part -> add(zero, part.count()), (a, b) -> add(a, countOf(b)));

    assertThat(countOf(sum)).isEqualTo(24);
  }

  @Test
  void eachPartitionOfAStepBeginsWithTheCapturedZero() {
    Object zero = original;
    Dataset<Long> ones = numbers(PARTITIONS).map(_ -> increment(zero));

    for (Dataset<Long> each : List.of(ones.union(ones), ones)) {
      assertThat(each.toList()).containsOnly(1L);
      assertThat(each.reduce(Math::max)).contains(1L);
    }
  }

  @Test
  void aRetriedPartitionBeginsWithTheCapturedZero() {
    Object zero = original;
    Dataset<Long> ones =
        numbers(PARTITIONS)
            .withJobOptions(JobOptions.DEFAULT.withTasks(RETRIED))
            .mapPartitions((_, _, task) -> Stream.of(incrementAndFailOnce(zero, task)));

    assertThat(ones.toList()).containsOnly(1L);
    assertThat(ones.reduce(Math::max)).contains(1L);
  }

  @Test
  void eachKeyAndElementOfAReductionHasItsOwnValue() {
    Object zero = original;
    var sums = numbers(24).reduceByKey(n -> n % 3, _ -> zero, ModifiedInPlaceTest::merge);

    assertThat(sums.map(sum -> countOf(sum.getValue())).toList()).containsExactly(7L, 7L, 7L);
    assertThat(countOf(numbers(24).map(_ -> zero).reduce(ModifiedInPlaceTest::merge).orElseThrow()))
        .isEqualTo(23);
  }

  @Test
  void aDefaultThatAFunctionReturnsIsCopiedForEachElement() {
    Object zero = original;
    Dataset<Object> zeros = numbers(12).leftJoin(numbers(0), n -> n, n -> n, (_, _) -> zero);

    assertThat(zeros.toList()).map(ModifiedInPlaceTest::increment).containsOnly(1L);
    assertThat(zeros.top(12, (_, _) -> 0)).map(ModifiedInPlaceTest::increment).containsOnly(1L);
    assertThat(
            zeros
                .groupBy(_ -> 0)
                .flatMap(group -> group.getValue().stream())
                .map(ModifiedInPlaceTest::increment)
                .toList())
        .containsOnly(1L);
  }

  @Test
  void partitionsShareNeitherTheirSourcesNorTheirResults() {
    Dataset<Object> zeros =
        Dataset.of(engine, Collections.nCopies(manyPartitions, original), manyPartitions);

    assertThat(zeros.map(ModifiedInPlaceTest::increment).reduce(Math::max)).contains(1L);
    try (Shared<Object> zero = engine.share(original)) {
      assertThat(countOf(zeros.aggregate(_ -> zero.get(), ModifiedInPlaceTest::merge)))
          .isEqualTo(manyPartitions - 1);
      assertThat(countOf(zero.get())).isZero();
    }
  }

  @Test
  void aCacheKeepsItsElementsWhenAReaderModifiesThemAndThrows() {
    Object zero = original;
    try (Dataset<Object> cached = numbers(12).map(_ -> zero).cache()) {
      assertThatThrownBy(() ->
              cached.collectPartitions(
                  (_, part, task) -> incrementAndFailOnce(part.toList().getFirst(), task)))
          .hasMessageContaining("after the change");
      cached.toList().forEach(each -> add(each, 1));

      assertThat(cached.union(cached).map(ModifiedInPlaceTest::increment).toList())
          .containsOnly(1L);
    }
  }

  @Test
  void reductionsAndTheProgramGetCopiesOfADecodedCache() {
    Object zero = original;
    try (Dataset<Object> cached = numbers(12).map(_ -> zero).cacheDecoded()) {
      var _ = cached.reduce(ModifiedInPlaceTest::merge);
      var _ = cached.reduceByKey(_ -> 0, each -> each, ModifiedInPlaceTest::merge).count();
      var _ = cached.aggregate(part -> part.toList().getFirst(), ModifiedInPlaceTest::merge);
      cached.toList().forEach(each -> add(each, 1));

      assertThat(cached.map(ModifiedInPlaceTest::countOf).toList()).containsOnly(0L);
    }
  }

  @Test
  void eachAttemptInAGraphHasItsOwnFunctionInputAndPart() {
    Object zero = original;
    try (var parts =
        engine.submitShared((own, _) -> new Parts<>(Stream.of(own), 1, _ -> 0), zero)) {
      Shared<Iterable<Object>> part = parts.part(0);
      DistributedComputation<Object, List<Long>> consumer =
          (input, task) ->
              List.of(
                  increment(zero),
                  increment(input),
                  incrementAndFailOnce(part.get().iterator().next(), task));

      for (SharedResult<List<Long>> result :
          engine.mapShared(
              consumer, List.of(zero, zero, zero), JobOptions.DEFAULT.withTasks(RETRIED))) {
        try (result) {
          assertThat(result.get()).containsExactly(1L, 1L, 1L);
        }
      }
    }
  }
}

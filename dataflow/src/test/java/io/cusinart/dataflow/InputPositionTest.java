package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The failure of a stage names its input. */
@Tag("cluster")
final class InputPositionTest {

  @RegisterExtension static final LocalClusterExtension CLUSTER = ClusterExtension.local(1);

  private static final String AT_THIRD = "\"x\" (at element 3 of the source [4 5 x 6])";
  private static final String AFTER_ALL = "(after reading the source [4 5 x 6])";

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();
  private final Dataset<String> words =
      Dataset.read(engine, List.of("4 5 x 6"), (text, _) -> Stream.of(text.split(" ")));
  private final Dataset<Integer> numbers = words.map(Integer::valueOf);

  private static void assertFails(ThrowingCallable operation, String place) {
    assertThatThrownBy(operation).isInstanceOf(RuntimeFailure.class).hasMessageContaining(place);
  }

  private static int sum(Iterator<String> words) {
    int sum = 0;
    while (words.hasNext()) {
      sum += Integer.parseInt(words.next());
    }
    return sum;
  }

  @Test
  void everyStepAndSinkNamesTheElement() {
    List.<ThrowingCallable>of(
            numbers::count,
            numbers::toList,
            words.filter(each -> Integer.parseInt(each) > 0)::count,
            words.flatMap(each -> Stream.of(each, each).map(Integer::valueOf))::toList,
            words.mapPartitions((_, part, _) -> part.map(Integer::valueOf))::toList,
            words.groupBy(Integer::valueOf)::count,
            words.reduceByKey(_ -> 0, Integer::valueOf, Integer::sum)::toList,
            words.join(words, Integer::valueOf, String::length, String::concat)::count,
            () -> words.reduce((_, next) -> Integer.valueOf(next).toString()),
            () -> words.aggregate(part -> part.mapToInt(Integer::parseInt).sum(), Integer::sum),
            () -> {
              try (Dataset<Integer> cached = numbers.cache()) {
                cached.count();
              }
            })
        .forEach(operation -> assertFails(operation, AT_THIRD));
  }

  @Test
  void aFailureAfterTheInputHasEndedBlamesNoElement() {
    var sorted = words.mapPartitions((_, part, _) -> part.sorted().map(Integer::valueOf));

    assertFails(sorted::count, AFTER_ALL);
    assertFails(sorted::toList, AFTER_ALL);
    assertFails(() -> words.collectPartitions((_, all, _) -> all.toList().get(4)), AFTER_ALL);
    assertFails(words.reduceByKey(String::toCharArray, _ -> 1, Integer::sum)::count, AFTER_ALL);
  }

  @Test
  void aReaderOrALoopThatFailsNamesTheLastElementThatWasRead() {
    var parsed =
        Dataset.read(engine, List.of("a"), (_, _) -> Stream.of("1", "x").map(Integer::valueOf));
    Dataset<String> missing =
        Dataset.read(
            engine,
            List.of("a\nb"),
            (_, _) -> {
              throw new IOException("gone");
            });

    assertFails(parsed::toList, "(after reading element 1 of the source [a])");
    assertFails(missing::toList, "gone (in the source [a b])");
    assertFails(
        () -> words.aggregate(part -> sum(part.iterator()), Integer::sum),
        "(after reading element 3 of the source [4 5 x 6])");
  }

  @Test
  void dataWithoutASourceIsNamedByItsPartition() {
    assertFails(
        Dataset.of(engine, List.of(1, 1, 1, 0), 2).map(each -> 1 / each)::count,
        "(at element 2 of partition 1)");
    assertFails(
        words.withShufflePartitions(1).groupBy(x -> x).map(x -> Long.valueOf(x.getKey()))::count,
        "(at element 3 of partition 0)");
  }

  @Test
  void theExceptionKeepsItsClassAndIsRetriedAsBefore() {
    assertThatThrownBy(numbers::count)
        .isInstanceOfSatisfying(
            RuntimeFailure.ComputationFailed.class,
            failed -> {
              assertThat(failed.remoteType()).isEqualTo(NumberFormatException.class.getName());
              assertThat(failed.remoteStack()).doesNotContain("Suppressed", "Caused by");
            });
    Dataset<Integer> attempts =
        words.mapPartitions((_, part, task) ->
            part.map(_ -> {
              if (task.attempt() == 1) {
                throw new RuntimeFailure.Unavailable("busy", Duration.ofMillis(1));
              }
              return task.attempt();
            }));

    assertThat(attempts.toList()).containsOnly(2);
    assertThat(attempts.reduce(Math::max)).contains(2);
  }

  @Test
  void aStepThatStopsEarlyStillEndsAnEndlessReader() {
    Dataset<Integer> endless =
        Dataset.read(
            engine, List.of(1), (n, _) -> Stream.of(n).flatMap(x -> Stream.generate(() -> x)));

    assertThat(endless.mapPartitions((_, part, _) -> part.limit(2)).toList()).containsExactly(1, 1);
  }
}

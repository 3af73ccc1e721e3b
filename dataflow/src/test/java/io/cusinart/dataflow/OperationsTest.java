package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The properties of single operations that a comparison with streams does not show. */
@Tag("cluster")
final class OperationsTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(2).withSetting("cusinart.execution.cpu-threads", "3");

  // The tasks run in this JVM.
  private static final AtomicInteger DECODED = new AtomicInteger();
  private static final AtomicInteger MAPPED = new AtomicInteger();

  private record Counted(int value) {
    Counted {
      DECODED.incrementAndGet();
    }
  }

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();

  private Dataset<Integer> range(int size, int partitions) {
    return Dataset.of(engine, IntStream.range(0, size).boxed().toList(), partitions);
  }

  private static <T> List<List<T>> partitionsOf(Dataset<T> dataset) {
    return dataset.collectPartitions((_, part, _) -> part.toList());
  }

  private static JobOptions onLastNode() {
    return JobOptions.DEFAULT.withTasks(
        Options.DEFAULT.withTarget(Target.node(CLUSTER.nodes().getLast().self().id())));
  }

  private static Dataset<String> withIndex(Dataset<String> dataset) {
    return dataset.mapPartitions((index, part, _) -> part.map(text -> text + index));
  }

  @Test
  void eachStepOfAUnionGetsTheIndexInItsOwnDataset() {
    Dataset<String> a = withIndex(Dataset.of(engine, List.of("a", "a"), 2));
    Dataset<String> b = withIndex(Dataset.of(engine, List.of("b"), 1));

    assertThat(withIndex(b.union(withIndex(a.union(b)))).toList())
        .containsExactly("b00", "a001", "a112", "b023");
  }

  @Test
  void aUnionOfAShuffleWithItselfRunsTheShuffleOnce() {
    Dataset<Integer> keys = range(4, 2).map(x -> x + 0 * MAPPED.incrementAndGet()).distinct();

    assertThat(keys.union(keys).reduceByKey(x -> x, _ -> 1, Integer::sum).toList())
        .hasSize(4)
        .allMatch(each -> each.getValue() == 2);
    assertThat(MAPPED).hasValue(4);
  }

  @Test
  void aLoopMayExtendAUnionAndAddSteps() {
    Dataset<Integer> all = range(1, 1);
    for (int i = 0; i < 100; i++) {
      all = all.union(range(1, 1)).map(x -> x + 1);
    }

    assertThat(all.reduce(Integer::sum)).contains(100 + 5_050);
  }

  @Test
  void aUnionNamesTheSourceOfAFailureAndAMissingInput() {
    Dataset<String> read = Dataset.read(engine, List.of("in.txt"), (_, _) -> Stream.of("1", "x"));
    Dataset<String> none = Dataset.read(engine, List.<String>of(), (_, _) -> Stream.of("1"));

    assertThatThrownBy(none.union(read).map(Integer::valueOf)::toList)
        .hasMessageContaining("at element 2 of the source [in.txt]");
    assertThat(read.union(none).missingInput()).isPresent();
  }

  @Test
  void repartitionDealsInTurnFromTheIndexOfEachPartition() {
    assertThat(partitionsOf(range(8, 2).repartition(3)))
        .containsExactly(List.of(0, 3, 6), List.of(1, 4, 7), List.of(2, 5));
    assertThatIllegalArgumentException().isThrownBy(() -> range(1, 1).repartition(0));
    assertThatThrownBy(() -> range(0, 10).repartition(50_000))
        .hasMessageContaining("the limit is 250000; pass at most 25000");
  }

  @Test
  @SuppressWarnings("NullAway") // Programs without null checks do this.
  void nullIsNoElementOnTheRightOfALeftJoinAndNoKey() {
    Dataset<String> names = Dataset.of(engine, Arrays.asList("a", null), 1);

    assertThat(names.leftJoin(range(1, 1), _ -> 1, x -> x, (_, b) -> b.isEmpty()).toList())
        .containsExactly(true, true);
    assertThatThrownBy(range(1, 1).leftJoin(names, x -> x, _ -> 0, (a, _) -> a)::count)
        .hasMessageContaining("right side of leftJoin is null");
    assertThatThrownBy(names.distinct()::count).hasMessageContaining("a key is null");
  }

  /** Counts the copies of a function that get an element, without looking at the partitions. */
  private static long countTasks(Dataset<?> dataset) {
    var calls = new int[1];
    return dataset.filter(_ -> calls[0]++ == 0).count();
  }

  @Test
  void aHiddenShuffleHasAPartitionForEachThreadThatMayRunIt() {
    assertThat(countTasks(range(99, 1).distinct())).isEqualTo(6);
    assertThat(countTasks(range(99, 7).distinct())).isEqualTo(7);
    assertThat(countTasks(range(99, 1).distinct().withJobOptions(onLastNode()))).isEqualTo(3);
    assertThat(countTasks(range(99, 1).withShufflePartitions(2).distinct())).isEqualTo(2);
  }

  @Test
  void aVisibleShuffleKeepsTheNumberOfPartitions() {
    Dataset<Integer> keys = range(20, 1).distinct().distinct().map(x -> x);
    Dataset<Integer> lowest = keys.mapPartitions((_, part, _) -> part.sorted().limit(3));

    assertThat(lowest.toList()).containsExactly(0, 1, 2);
    assertThat(lowest.distinct().count()).isEqualTo(3);
    assertThat(keys.union(lowest).count()).isEqualTo(23);
    assertThat(keys.semiJoin(lowest, x -> x).count()).isEqualTo(3);
    assertThat(keys.aggregate(_ -> 1, Integer::sum)).isOne();
    assertThat(partitionsOf(keys.union(keys).filter(_ -> true).union(keys))).hasSize(3);
    try (Dataset<Integer> cached = keys.cache()) {
      assertThat(partitionsOf(cached)).hasSize(1);
    }
  }

  @Test
  void aUnionInALoopKeepsItsNumberOfPartitions() {
    Dataset<Integer> reached = range(8, 2);
    for (int round = 0; round < 3; round++) {
      try (Dataset<Integer> old = reached;
          Dataset<Integer> both = old.map(x -> x + 1).union(old).cache()) {
        reached = both.distinct().union(old).distinct().cache();
      }
      assertThat(partitionsOf(reached)).hasSize(2);
    }
    assertThat(reached.count()).isEqualTo(11);
    reached.close();
  }

  @Test
  void onlyCacheDecodedDecodesEachElementOnce() {
    Dataset<Counted> counted = range(100, 2).map(Counted::new).withJobOptions(onLastNode());
    try (Dataset<Counted> decoded = counted.cacheDecoded();
        Dataset<Counted> encoded = counted.cache()) {
      assertThat(decoded.count() + encoded.count()).isEqualTo(200);
      int before = DECODED.get();

      assertThat(decoded.map(Counted::value).reduce(Integer::sum)).contains(4_950);
      assertThat(DECODED).hasValue(before);
      assertThat(encoded.count()).isEqualTo(100);
      assertThat(DECODED).hasValue(before + 100);
    }
  }
}

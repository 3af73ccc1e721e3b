package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.time.DayOfWeek;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Datasets on workers in separate JVMs, which are killed. */
@Tag("long")
final class DatasetFaultsIT {

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(3)
          .withThinClient()
          .withJvmArgs("-Xmx256m")
          .withSetting("cusinart.execution.cpu-threads", "1");

  private record Shift(DayOfWeek day, List<DayOfWeek> free) {}

  private static Dataset<Integer> range(int partitions, int size) {
    return Dataset.read(
        CLUSTER.engine(),
        IntStream.range(0, partitions).boxed().toList(),
        (index, _) -> IntStream.range(index * size, (index + 1) * size).boxed());
  }

  private static void replace(String worker) {
    CLUSTER.restart(worker);
    CLUSTER.awaitMembers(3);
  }

  private static Dataset<Shift> shiftsOn(String worker) {
    var there = JobOptions.DEFAULT.withTasks(Options.DEFAULT.withTarget(Target.node(worker)));
    return range(1, 49)
        .map(i -> new Shift(DayOfWeek.of(1 + i % 7), List.of(DayOfWeek.of(1 + i / 7))))
        .withJobOptions(there);
  }

  @Test
  void enumAndRecordKeysThatWereHashedInDifferentJvmsMeet() {
    // Each cached side is shuffled by the worker that holds it.
    try (var left = shiftsOn(CLUSTER.workers().getFirst()).cache();
        var right = shiftsOn(CLUSTER.workers().getLast()).cache()) {
      Dataset<Shift> anywhere = left.withJobOptions(JobOptions.DEFAULT).withShufflePartitions(64);

      assertThat(anywhere.join(right, x -> x, x -> x, (a, _) -> a).count()).isEqualTo(49);
      assertThat(anywhere.join(right, Shift::day, Shift::day, (a, _) -> a).count())
          .isEqualTo(49 * 7);
    }
    assertThat(
            range(30, 70).reduceByKey(i -> DayOfWeek.of(1 + i % 7), _ -> 1, Integer::sum).toList())
        .hasSize(7)
        .allMatch(each -> each.getValue() == 300);
  }

  @Test
  void aKeyWithMostElementsIsReducedAndStreamedButItsListExceedsTheHeap() {
    Dataset<long[]> rows = range(12, 50_000).map(i -> longsOf(i % 10 == 0 ? i : -1));

    assertThat(
            rows.reduceByKey(row -> row[0], _ -> 1, Integer::sum)
                .filter(each -> each.getValue() > 1)
                .toList())
        .containsExactly(Map.entry(-1L, 540_000));
    assertThatThrownBy(() -> rows.groupBy(row -> row[0]).count())
        .isInstanceOf(RuntimeFailure.class)
        .hasMessageContainingAll(
            "the 540000 elements (",
            "of the key [-1] in groupBy do not fit into the heap",
            "mapGroups");
    assertThat(
            rows.mapGroups(
                    row -> row[0],
                    (_, _) -> 0,
                    (_, group) -> Stream.of(group.mapToLong(_ -> 1).sum()))
                .top(1, (a, b) -> b.compareTo(a)))
        .containsExactly(540_000L);
  }

  @Test
  void oneSourceThatExceedsTheHeapIsGroupedAndReducedByOneTask() {
    Dataset<long[]> rows = range(1, 600_000).withShufflePartitions(1).map(i -> longsOf(i));

    assertThat(rows.groupBy(row -> row[0] / 2).count()).isEqualTo(300_000);
    assertThat(rows.reduceByKey(row -> row[0], row -> row, (a, _) -> a).count()).isEqualTo(600_000);
  }

  private static long[] longsOf(long first) {
    var row = new long[64];
    row[0] = first;
    return row;
  }

  @Test
  void randomPipelinesAgreeWithStreamsThoughAWorkerIsKilled() {
    for (int seed = 1; seed <= 6; seed++) {
      String victim = CLUSTER.workers().get(seed % 3);
      DatasetContext context =
          seed % 2 == 0
              ? DatasetContext.of(CLUSTER.engine())
              : DatasetContext.of(CLUSTER.engine(), _ -> new ClusterCapacity(3, 50_000));
      try (var pipeline =
          new RandomPipeline(context, seed, 100_000).grow(3).materialize().grow(4)) {
        pipeline.checkElements(() -> CLUSTER.crash(victim));
        replace(victim);
        pipeline.checkSum();
      }
    }
  }

  @Test
  void aRandomPartitionThatWasReadAndLostFailsWithItsName() {
    String holder = CLUSTER.workers().getLast();
    var there = JobOptions.DEFAULT.withTasks(Options.DEFAULT.withTarget(Target.node(holder)));
    try (Dataset<Long> random =
        range(1, 1)
            .flatMap(_ -> Stream.generate(System::nanoTime).limit(50_000))
            .withJobOptions(there)
            .cache()) {
      assertThat(random.count()).isEqualTo(50_000);
      CLUSTER.crash(holder);
      CLUSTER.awaitRemoved(holder);
      replace(holder);

      assertThatThrownBy(random::count)
          .isInstanceOf(RuntimeFailure.ResultLost.class)
          .hasMessageContaining("cache at DatasetFaultsIT.java");
    }
  }
}

package io.cusinart.dataflow;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import io.cusinart.dataflow.Planner.Visibility;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Repeated stages over a small cache. The tests record the time of a stage themselves. */
@Tag("cluster")
final class CachePacksTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(2).withSetting("cusinart.execution.cpu-threads", "1");

  private static final CallSite SITE = new CallSite("test", "Test.java:1");
  private static final int PARTITIONS = 4;
  private static final Duration QUICK = Duration.ofNanos(1);

  // The tasks run in this JVM.
  private static final Queue<TaskId> CALLS = new ConcurrentLinkedQueue<>();
  private static final int[] REUSED = {0};
  private static volatile CountDownLatch neighbours = new CountDownLatch(0);

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();
  private final DatasetContext context = DatasetContext.of(engine);
  private final Plan.Cached cached =
      Evaluation.store(
          context,
          Plan.ofCollection(IntStream.range(0, 40).boxed().toList(), PARTITIONS, SITE),
          Visibility.VISIBLE,
          false,
          SITE);
  private final Plan numbers = Plan.of(cached, new PartitionReaders.OfCache<>(), SITE);

  @BeforeEach
  void awaitCache() {
    CALLS.clear();
    assertThat(cached.stored().awaitSizes()).isPresent();
  }

  @AfterEach
  void closeCache() {
    cached.stored().close();
  }

  private <R> List<R> collect(Duration lastTime, PartitionFunction<Integer, R> f) {
    context.cachePacks().recordTime(SITE.nameStage(List.of()), lastTime);
    return Evaluation.collect(context, numbers, f, Visibility.VISIBLE, SITE);
  }

  private static Integer firstOf(int index, Stream<Integer> part, TaskContext task) {
    CALLS.add(task.id());
    return part.findFirst().orElseThrow() + index;
  }

  private static long countTasks() {
    return CALLS.stream().distinct().count();
  }

  @Test
  void packsAreLimitedByTimeAndSize() {
    List<Long> small = nCopies(6, 100L);

    assertThat(CachePacks.layoutOf(small, QUICK).orElseThrow().packs()).containsExactly(6);
    assertThat(CachePacks.layoutOf(small, Duration.ofNanos(500_000)).orElseThrow().packs())
        .containsExactly(4, 2);
    assertThat(CachePacks.layoutOf(small, Duration.ofMillis(5))).isEmpty();
    assertThat(CachePacks.layoutOf(List.of(1L, 1L, 1L << 20, 1L), QUICK).orElseThrow().packs())
        .containsExactly(2, 1, 1);
  }

  @Test
  void quickPartitionsShareATaskAndOthersDoNot() {
    assertThat(collect(Duration.ofSeconds(1), CachePacksTest::firstOf))
        .containsExactly(0, 11, 22, 33);
    assertThat(countTasks()).isEqualTo(PARTITIONS);

    // A pack ends early if the machine is busy.
    CLUSTER.await(
        "one task computes all partitions",
        () -> {
          CALLS.clear();
          assertThat(collect(QUICK, CachePacksTest::firstOf)).containsExactly(0, 11, 22, 33);
          assertThat(CALLS).hasSize(PARTITIONS);
          return countTasks() == 1;
        });
  }

  @Test
  void aPackLeavesThePartitionsAfterALargeResultToOtherTasks() {
    List<byte[]> results =
        collect(QUICK, (index, part, task) -> new byte[300_000 + firstOf(index, part, task)]);

    assertThat(results.stream().map(each -> each.length - 300_000)).containsExactly(0, 11, 22, 33);
    assertThat(CALLS).hasSize(PARTITIONS).doesNotHaveDuplicates();
  }

  @Test
  void packedPartitionsShareNeitherTheirFunctionsNorTheirResults() {
    int[] captured = {0};

    assertThat(collect(QUICK, (_, _, _) -> captured[0]++)).containsExactly(0, 0, 0, 0);
    List<int[]> results = collect(QUICK, (_, _, _) -> REUSED);
    results.getFirst()[0]++;
    assertThat(results.stream().map(each -> each[0])).containsExactly(1, 0, 0, 0);
  }

  @Test
  void aFailureNamesItsPartition() {
    assertThatThrownBy(() -> collect(QUICK, (_, part, _) -> part.map(x -> 1 / (x - 22)).toList()))
        .hasMessageContaining("at element 3 of partition 2");
  }

  private List<Map.Entry<Integer, Double>> sum(Duration lastTime) {
    Plan seen =
        numbers.then(
            new Steps.PartitionMapping<Integer, Integer>((index, part, task) -> {
              CALLS.add(task.id());
              if (index < 2) {
                neighbours.countDown();
                assertThat(neighbours.await(1, TimeUnit.MINUTES)).isTrue();
              }
              return part;
            }),
            SITE);
    Plan sums =
        new ShufflePlans(seen, OptionalInt.empty(), SITE)
            .<Integer, Integer, Double>reduceByKey(x -> x % 3, x -> 1.0 / (1 + x), Double::sum);
    // A context of its own keeps the measurement of an earlier run from replacing this time.
    DatasetContext own = DatasetContext.of(engine);
    own.cachePacks().recordTime(SITE.nameStage(List.of()), lastTime);
    CALLS.clear();
    return new Dataset<Map.Entry<Integer, Double>>(own, sums).toList();
  }

  @Test
  void quickMappersShareATaskWithoutChangingTheResult() {
    List<Map.Entry<Integer, Double>> expected = sum(Duration.ofSeconds(1));
    assertThat(countTasks()).isEqualTo(PARTITIONS);

    CLUSTER.await(
        "one mapper computes all partitions",
        () -> {
          assertThat(sum(QUICK)).isEqualTo(expected);
          return countTasks() == 1;
        });
  }

  @Test
  void mappersThatHaveBecomeSlowRunAtOnce() {
    neighbours = new CountDownLatch(2);

    assertThat(sum(QUICK)).isEqualTo(sum(Duration.ofSeconds(1)));
  }
}

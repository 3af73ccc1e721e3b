package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Consecutive shuffles that are planned for more threads than the workers have. */
@Tag("cluster")
final class MergeTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(2).withSetting("cusinart.execution.cpu-threads", "1");

  // The tasks run in this JVM.
  private static final AtomicInteger TASKS = new AtomicInteger();
  private static final CountDownLatch CACHE_RETURNED = new CountDownLatch(1);

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();

  /** Counts the tasks that have an element, each of which has its own copy. */
  private record CountTasks(List<Object> seen) implements Dataset.Filter<Object> {
    @Override
    public boolean test(Object element) {
      seen.add(element);
      TASKS.addAndGet(seen.size() == 1 ? 1 : 0);
      return true;
    }
  }

  /** Returns numbers that one source has produced, in a partition for each thread. */
  private static Dataset<Integer> spread(ExecutionEngine engine, int threads, int count) {
    DatasetContext context = DatasetContext.of(engine, _ -> new ClusterCapacity(threads, 1 << 20));
    return new Dataset<Integer>(context, Plan.ofCollection(List.of(count), 1, CallSite.current()))
        .flatMap(end -> IntStream.range(0, end).boxed())
        .distinct();
  }

  private static int countTasks(Dataset<?> dataset) {
    TASKS.set(0);
    var _ = dataset.filter(new CountTasks(new ArrayList<>())).count();
    return TASKS.get();
  }

  @AfterEach
  void nothingStaysOnTheNodes() {
    CLUSTER.await(
        "all values are deleted",
        () ->
            CLUSTER.nodes().stream()
                .map(node -> node.services().service(BlockService.class).usage())
                .allMatch(each -> each.memoryBytes() + each.diskBytes() == 0));
  }

  @Test
  @Tag("slow")
  void secondStageHasATaskForEachThread() {
    assertThat(countTasks(spread(engine, 600, 10_000).groupBy(x -> x))).isEqualTo(600);
  }

  @Test
  void resultsAndTheirOrderAreAsWithoutAMerge() {
    Dataset<Integer> numbers = spread(engine, 80, 1_000);

    assertThat(numbers.groupBy(x -> x % 300).toList())
        .isEqualTo(numbers.withShufflePartitions(80).groupBy(x -> x % 300).toList());
  }

  @Test
  void mergedJoinComparesTheKeysOfAllMappers() {
    Dataset<Integer> numbers = spread(engine, 80, 200);
    Dataset<Object> mostlyLongs = numbers.map(x -> x == 7 ? (Object) x : (Object) (x + 0L));

    assertThat(mostlyLongs.join(numbers, x -> x, x -> x, (_, x) -> x).toList()).containsExactly(7);
    assertThatThrownBy(numbers.antiJoin(numbers.map(x -> (Object) (x + 0L)), x -> x)::count)
        .hasMessageContaining("java.lang.Integer on the left and java.lang.Long on the right");
    assertThatThrownBy(numbers.join(numbers, x -> x, x -> x + 0L, (x, _) -> x)::count)
        .hasMessageContaining("java.lang.Integer on the left and java.lang.Long on the right");
  }

  @Test
  void failureOfAMeasuredStageIsThrown() {
    Dataset<Map.Entry<Integer, List<Integer>>> groups =
        spread(engine, 80, 200).groupBy(x -> 100 / (x - 7));

    assertThatThrownBy(groups::count)
        .isInstanceOf(RuntimeFailure.class)
        .hasMessageContaining("/ by zero");
  }

  @Test
  void cacheDoesNotWaitForAMeasurement() {
    Dataset<Integer> held = spread(engine, 80, 200).filter(_ -> awaitCache()).distinct();

    try (Dataset<Integer> cached = held.distinct().cache()) {
      CACHE_RETURNED.countDown();
      assertThat(cached.count()).isEqualTo(200);
    }
  }

  private static boolean awaitCache() {
    try {
      CACHE_RETURNED.await();
      return true;
    } catch (InterruptedException cancelled) {
      throw new IllegalStateException(cancelled);
    }
  }

  @Test
  void tasksThatMeasureTheirDatasetsGiveUpTheirThreads() {
    List<Long> counts =
        engine.mapAll(
            (Integer count, TaskContext task) ->
                spread(task.engine(), 70, count).distinct().count(),
            List.of(10, 20));

    assertThat(counts).containsExactly(10L, 20L);
  }

  @Test
  @Tag("slow")
  void randomPipelinesAgreeWithStreams() {
    DatasetContext context = DatasetContext.of(engine, _ -> new ClusterCapacity(70, 1 << 20));
    for (int seed = 0; seed < 12; seed++) {
      try (var pipeline = new RandomPipeline(context, 2_000_000 + seed, 300).grow(6)) {
        pipeline.checkSum();
      }
    }
  }
}

package io.cusinart.dataflow;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.trips.Ticket;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Parts;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Shuffles whose mappers read packs of sources. */
@Tag("cluster")
final class ManySourcesTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(2)
          .withSetting("cusinart.execution.cpu-threads", "1")
          .withSetting("cusinart.code.shipping", "true");

  private static final int SOURCES = 120;

  /** This source and the next one are in one pack. */
  private static final int MIDDLE = 50;

  private record Read(int source, TaskId task) {}

  // The tasks run in this JVM.
  private static final Queue<Read> READS = new ConcurrentLinkedQueue<>();
  private static volatile CountDownLatch neighbours = new CountDownLatch(0);

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();

  private static Stream<Integer> numbersOf(int source) {
    return IntStream.range(10 * source, 10 * source + 10).boxed();
  }

  private static DistributedComputation<Integer, Stream<Integer>> reader() {
    return (source, task) -> {
      READS.add(new Read(source, task.id()));
      if (source == MIDDLE || source == MIDDLE + 1) {
        neighbours.countDown();
        assertThat(neighbours.await(1, TimeUnit.MINUTES)).isTrue();
      }
      return numbersOf(source);
    };
  }

  private static List<Integer> sources() {
    return IntStream.range(0, SOURCES).boxed().toList();
  }

  private Dataset<Integer> numbers() {
    return Dataset.read(engine, sources(), reader());
  }

  /** Returns the numbers, of which two neighbouring sources end only if they are read at once. */
  private Dataset<Integer> numbersWithSlowSources() {
    neighbours = new CountDownLatch(2);
    return numbers();
  }

  private static Dataset<Integer> withTaskForEachSource(Dataset<Integer> dataset) {
    Options own = Options.DEFAULT.withTimeout(Duration.ofMinutes(2));
    return dataset.withJobOptions(JobOptions.DEFAULT.withTasks(own));
  }

  private static long countTasks() {
    return READS.stream().map(Read::task).distinct().count();
  }

  @AfterEach
  void nothingStaysOnTheNodes() {
    READS.clear();
    CLUSTER.await(
        "all values are deleted",
        () ->
            CLUSTER.nodes().stream()
                .map(node -> node.services().service(BlockService.class).usage())
                .allMatch(each -> each.memoryBytes() + each.diskBytes() == 0));
  }

  @Test
  void tasksShareTheSourcesUnlessTheyHaveOptions() {
    assertThat(numbers().distinct().count()).isEqualTo(10 * SOURCES);
    assertThat(countTasks()).isLessThan(SOURCES);

    READS.clear();
    assertThat(withTaskForEachSource(numbers()).distinct().count()).isEqualTo(10 * SOURCES);
    assertThat(countTasks()).isEqualTo(SOURCES);
  }

  @Test
  @Tag("slow")
  void allOperationsGiveTheSamePartitionsAsWithoutPacks() {
    Dataset<Integer> keys = Dataset.of(engine, List.of(1, 2, 2, 5), 2);
    List<Function<Dataset<Integer>, Dataset<?>>> operations =
        List.of(
            all -> all.reduceByKey(x -> x % 7, x -> x + ",", String::concat),
            all -> all.map(x -> x % 70).distinct(),
            all -> all.groupBy(x -> x % 7),
            all -> all.mapGroups(x -> x % 7, (_, _) -> 0, (_, group) -> group.skip(100)),
            all -> all.join(keys, x -> x % 7, x -> x, Integer::sum),
            all -> keys.leftJoin(all, x -> x, x -> x % 3, (x, y) -> x + "" + y),
            all -> all.semiJoin(all.map(x -> x % 3), x -> x % 7),
            all -> all.antiJoin(keys, x -> x % 7),
            all -> all.repartition(7));
    for (var each : operations) {
      Dataset<Integer> packed = numbers().withShufflePartitions(3);

      assertThat(partitionsOf(each.apply(packed)))
          .isEqualTo(partitionsOf(each.apply(withTaskForEachSource(packed))));
    }
  }

  @Test
  void aSampleDoesNotChangeVisiblePartitions() {
    Dataset<Integer> keys = Dataset.of(engine, List.of(1, 2, 2, 5), 2);

    assertThat(partitionsOf(numbers().join(keys, x -> x % 7, x -> x, Integer::sum)))
        .isEqualTo(
            partitionsOf(
                numbers()
                    .withShufflePartitions(SOURCES)
                    .join(keys, x -> x % 7, x -> x, Integer::sum)));
  }

  private static List<?> partitionsOf(Dataset<?> dataset) {
    try (Dataset<?> cached = dataset.cache()) {
      return cached.collectPartitions((_, part, _) -> part.toList());
    }
  }

  @Test
  void slowNeighboursRunAtOnceAndEachSourceIsReadOnceAndInOrder() {
    Map<Integer, String> expected =
        sources().stream()
            .flatMap(ManySourcesTest::numbersOf)
            .collect(groupingBy(x -> x % 7, mapping(x -> x + ",", joining())));

    assertThat(
            numbersWithSlowSources().reduceByKey(x -> x % 7, x -> x + ",", String::concat).toList())
        .containsExactlyInAnyOrderElementsOf(expected.entrySet());
    assertThat(READS.stream().map(Read::source)).containsExactlyInAnyOrderElementsOf(sources());
  }

  @Test
  void sumsAreRoundedAlikeWhetherAPackIsSpreadOrNot() {
    Function<Dataset<Integer>, List<?>> sums =
        all -> all.reduceByKey(x -> x % 3, x -> 1.0 / (1 + x), Double::sum).toList();

    assertThat(sums.apply(numbersWithSlowSources())).isEqualTo(sums.apply(numbers()));
  }

  @Test
  void aPackStoresTheSameBytesWhetherItIsSpreadOrNot() {
    CallSite site = CallSite.current();
    Stage<Parts<Object>> stage =
        Plan.ofSources(sources(), reader(), site)
            .then(
                new Steps.FlatMapping<Integer, Ticket>(_ -> {
                  var tariff = new byte[1_000];
                  return Stream.generate(() -> new Ticket(tariff)).limit(20);
                }),
                site)
            .then(new Steps.Keying<Ticket, Integer>(Ticket::countPrices), site)
            .inPacks(Duration.ofMinutes(5), ClusterCapacity.UNKNOWN)
            .toStage(new Stage.ByKey(1), site);
    var pack = new Pack(List.of(Partition.of(0, MIDDLE), Partition.of(1, MIDDLE + 1)));

    neighbours = new CountDownLatch(2);
    try (var spread = engine.submitShared(stage, Partition.of(0, pack))) {
      long bytes = spread.task().join();
      try (var whole = engine.submitShared(stage, Partition.of(0, pack))) {
        assertThat(whole.task().join()).isEqualTo(bytes);
      }
    }
  }

  @Test
  void eachSourceHasItsOwnCopyOfTheFunctions() {
    int[] seen = {0};

    assertThat(numbers().reduceByKey(_ -> seen[0]++, _ -> 1, Integer::sum).toList())
        .hasSize(10)
        .allMatch(each -> each.getValue() == SOURCES);
  }

  @Test
  void aFailureNamesItsSourceWhetherThePackIsSpreadOrNot() {
    for (boolean slow : List.of(false, true)) {
      Dataset<Integer> all = slow ? numbersWithSlowSources() : numbers();
      assertThatThrownBy(all.reduceByKey(x -> 1 / (x - 522), x -> x, Integer::sum)::count)
          .hasMessageStartingWith("java.lang.ArithmeticException")
          .hasMessageContaining("(at element 3 of the source [52])");

      all = slow ? numbersWithSlowSources() : numbers();
      assertThatThrownBy(all.<Object>map(x -> x == 522 ? new int[0] : x).distinct()::count)
          .hasMessageContaining("the source [52]");
    }
  }

  @Test
  void hiddenPartitionsFollowTheSizeOfTheFirstSources() {
    Dataset<Map.Entry<Integer, byte[]>> large =
        numbers().map(x -> Map.entry(x, new byte[x < 20 ? 500_000 : 0]));

    assertThat(countReducers(large.groupBy(Map.Entry::getKey))).isEqualTo(SOURCES);
    // A sample that is late, as on a busy machine, counts as large.
    CLUSTER.await(
        "small sources get few reducers",
        () -> countReducers(numbers().distinct().groupBy(x -> x)) < SOURCES / 2);
  }

  /** Each task has its own copy of the flag. */
  private static long countReducers(Dataset<?> shuffled) {
    int[] seen = {0};
    return shuffled.filter(_ -> seen[0]++ == 0).count();
  }

  @Test
  void aJoinComparesTheKeysOfAllPacks() {
    assertThatThrownBy(
            numbers().<Integer, Object, Integer>join(numbers(), x -> x, x -> x + 0L, (x, _) -> x)
                ::count)
        .hasMessageContaining("java.lang.Integer on the left and java.lang.Long on the right");
  }

  @Test
  void packsWhoseTablesOverflowKeepTheOrderOfTheValues() {
    DatasetContext small = DatasetContext.of(engine, _ -> new ClusterCapacity(2, 8_000));
    var all = new Dataset<Integer>(small, Plan.ofSources(sources(), reader(), CallSite.current()));

    for (int keys : List.of(12, 50)) {
      assertThat(all.reduceByKey(x -> x % keys, x -> x + ",", String::concat).toList())
          .containsExactlyInAnyOrderElementsOf(
              all.groupBy(x -> x % keys)
                  .map(group -> Map.entry(group.getKey(), concat(group.getValue())))
                  .toList());
    }
  }

  private static String concat(List<Integer> numbers) {
    return numbers.stream().map(x -> x + ",").collect(joining());
  }

  @Test
  void aSourceOfAPackHasItsOwnTimeout() {
    neighbours = new CountDownLatch(2);
    CallSite site = CallSite.current();
    Stage<Long> stage =
        Plan.ofSources(sources(), reader(), site)
            .then(new Steps.Keying<>(new Steps.Identity<>()), site)
            .inPacks(Duration.ZERO, ClusterCapacity.UNKNOWN)
            .toStage(new Steps.Counting<>(), site);

    assertThatThrownBy(() -> engine.submit(stage, Partition.of(0, MIDDLE)).join())
        .hasMessageContaining("the source [50] has not been processed within 0 s");
  }
}

package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.jobs.JobReporter;
import io.cusinart.core.submission.jobs.JobStatus;
import io.cusinart.dataflow.Dataset.Mapper;
import io.cusinart.dataflow.Dataset.Ordering;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import io.cusinart.testkit.report.LongRuns;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
final class DatasetTest {

  @RegisterExtension static final LocalClusterExtension CLUSTER = ClusterExtension.local(2);

  private static final int SEEDS = System.getProperty(LongRuns.FILE, "").isEmpty() ? 40 : 1_000;

  /** Counts events in tasks, which run in this JVM. */
  private static final Map<String, Integer> EVENTS = new ConcurrentHashMap<>();

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();

  private static <T> T record(String event, T value) {
    EVENTS.merge(event, 1, Integer::sum);
    return value;
  }

  private static int countOf(String event) {
    return EVENTS.getOrDefault(event, 0);
  }

  private Dataset<Integer> range(int size, int partitions) {
    return Dataset.of(engine, IntStream.range(0, size).boxed().toList(), partitions);
  }

  @Test
  @Tag("scaled")
  void randomPipelinesAgreeWithStreams() {
    for (int seed = 0; seed < SEEDS; seed++) {
      try (var pipeline =
          new RandomPipeline(DatasetContext.of(engine), seed, 300).grow(1 + seed % 7)) {
        pipeline.checkElements(() -> {});
        switch (seed % 3) {
          case 0 -> pipeline.checkCount();
          case 1 -> pipeline.checkSum();
          default -> pipeline.checkTop();
        }
      }
    }
  }

  @Test
  void valuesAndGroupsKeepTheOrderOfTheElements() {
    Dataset<Integer> digits = range(10, 4);

    assertThat(digits.reduceByKey(x -> x % 2, String::valueOf, String::concat).toList())
        .containsExactlyInAnyOrder(Map.entry(0, "02468"), Map.entry(1, "13579"));
    assertThat(digits.groupBy(x -> x % 3 == 0).toList())
        .contains(Map.entry(true, List.of(0, 3, 6, 9)));
    assertThat(digits.map(String::valueOf).reduce(String::concat)).contains("0123456789");
    assertThat(digits.aggregate(part -> part.toList().toString(), String::concat))
        .isEqualTo("[0, 1][2, 3, 4][5, 6][7, 8, 9]");
  }

  @Test
  void aDatasetWithoutSourcesHasOneEmptyPartition() {
    Dataset<String> none = Dataset.read(engine, List.<String>of(), (name, _) -> Stream.of(name));

    assertThat(none.aggregate(Stream::count, Long::sum)).isZero();
    assertThat(none.reduce(String::concat)).isEmpty();
    assertThat(none.join(range(3, 5), String::length, x -> x, (a, _) -> a).toList()).isEmpty();
  }

  @Test
  void keysThatRecurAfterAFullCombinerAreStillReducedOnce() {
    int keys = Steps.MAX_COMBINED_KEYS + 10;
    Dataset<Map.Entry<Integer, Integer>> counts =
        Dataset.read(engine, List.of(keys), (n, _) -> IntStream.range(0, 2 * n).boxed())
            .reduceByKey(x -> x % keys, _ -> 1, Integer::sum);

    assertThat(counts.reduceByKey(Map.Entry::getValue, _ -> 1, Integer::sum).toList())
        .containsExactly(Map.entry(2, keys));
  }

  @Test
  void onlyACachePreventsRecomputation() {
    Dataset<Integer> numbers = range(4, 2).map(x -> record("uncached", x));
    assertThat(countOf("uncached")).isZero();

    assertThat(numbers.count() + numbers.count()).isEqualTo(8);
    assertThat(countOf("uncached")).isEqualTo(8);
    try (Dataset<Integer> cached = numbers.cache()) {
      assertThat(cached.count()).isEqualTo(4);
      assertThat(cached.toList()).isEqualTo(cached.toList());
      assertThat(countOf("uncached")).isEqualTo(12);
    }
  }

  @Test
  void aShuffleThatIsReachedTwiceRunsOnce() {
    var sums =
        range(6, 2).map(x -> record("diamond", x)).reduceByKey(x -> x % 3, x -> x, Integer::sum);

    assertThat(
            sums.join(sums, Map.Entry::getKey, Map.Entry::getKey, (a, _) -> a.getValue()).toList())
        .containsExactlyInAnyOrder(3, 5, 7);
    assertThat(countOf("diamond")).isEqualTo(6);
  }

  @Test
  void aLoopMayCloseEachCacheRightAfterDerivingTheNext() {
    Dataset<Integer> current = range(20, 3).cache();
    for (int round = 0; round < 10; round++) {
      try (Dataset<Integer> previous = current) {
        current = previous.groupBy(x -> x + 1).map(Map.Entry::getKey).cache();
      }
    }

    assertThat(current.toList())
        .containsExactlyInAnyOrderElementsOf(IntStream.range(10, 30).boxed().toList());
    current.map(x -> x).close();
    assertThat(current.count()).isEqualTo(20);
    current.close();
    assertThatThrownBy(current::count)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("closed");
    assertThatThrownBy(current::toList)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("closed");
  }

  @Test
  void changesOfTheCollectionAndOfCachedElementsAreNotSeen() {
    var arrays = new ArrayList<>(List.of(new int[] {1}, new int[] {2}));
    try (Dataset<int[]> cached = Dataset.of(engine, arrays, 2).cache()) {
      arrays.clear();

      assertThat(cached.map(each -> ++each[0]).toList()).containsExactly(2, 3);
      assertThat(cached.map(each -> ++each[0]).toList()).containsExactly(2, 3);
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Row(long[] cells) {}

  /** The numbers below 3,000, from readers that fill one array again for each of them. */
  private Dataset<long[]> reusedRows() {
    return Dataset.read(
        engine,
        List.of(0, 1_500),
        (first, _) -> {
          var row = new long[1];
          return IntStream.range(first, first + 1_500)
              .mapToObj(i -> {
                row[0] = i;
                return row;
              });
        });
  }

  private static List<Long> numbersOf(List<long[]> rows) {
    return rows.stream().map(row -> row[0]).toList();
  }

  @Test
  void aReusedElementIsStoredAsItWasWhenItWasProduced() {
    Dataset<long[]> rows = reusedRows();
    List<Long> all = rows.map(row -> row[0]).toList();

    assertThat(numbersOf(rows.toList())).isEqualTo(all);
    try (Dataset<long[]> cached = rows.cache()) {
      assertThat(numbersOf(cached.toList())).isEqualTo(all);
    }
    assertThat(
            numbersOf(rows.groupBy(row -> row[0] % 7).flatMap(e -> e.getValue().stream()).toList()))
        .containsExactlyInAnyOrderElementsOf(all);
    assertThat(rows.join(rows, a -> a[0], b -> b[0], (a, b) -> a[0] + b[0]).reduce(Long::sum))
        .contains(2_999L * 3_000);
  }

  @Test
  void stepsThatKeepAReusedElementCopyIt() {
    Dataset<Row> rows = reusedRows().map(Row::new);
    Dataset.Combiner<Row> least = (a, b) -> a.cells()[0] <= b.cells()[0] ? a : b;

    assertThat(rows.reduce(least).orElseThrow().cells()).containsExactly(0);
    assertThat(rows.top(2, Ordering.by(row -> row.cells()[0])))
        .map(row -> row.cells()[0])
        .containsExactly(0L, 1L);
    assertThat(
            rows.reduceByKey(row -> row.cells()[0] % 3, row -> row, least)
                .map(each -> each.getValue().cells()[0])
                .toList())
        .containsExactlyInAnyOrder(0L, 1L, 2L);
  }

  @Test
  void aReusedKeyIsCombinedByItsContent() {
    Dataset<List<Integer>> keys =
        range(3_000, 2)
            .mapPartitions((_, part, _) -> {
              var key = new ArrayList<>(List.of(0));
              return part.map(x -> {
                key.set(0, x % 3);
                return key;
              });
            });

    assertThat(keys.reduceByKey(key -> key, _ -> 1, Integer::sum).toList())
        .containsExactlyInAnyOrder(
            Map.entry(List.of(0), 1_000),
            Map.entry(List.of(1), 1_000),
            Map.entry(List.of(2), 1_000));
    assertThat(keys.groupBy(key -> key).map(each -> each.getValue().size()).toList())
        .containsExactly(1_000, 1_000, 1_000);
  }

  @Test
  void aCombinerMayAddIntoAValueThatTwoKeysShare() {
    var one = new long[] {1};
    var sums =
        Dataset.of(engine, List.of("a", "b", "b", "b"), 1)
            .reduceByKey(
                key -> key,
                _ -> one,
                (a, b) -> {
                  a[0] += b[0];
                  return a;
                });

    assertThat(sums.map(each -> each.getKey() + each.getValue()[0]).toList())
        .containsExactlyInAnyOrder("a1", "b3");
  }

  private sealed interface Id {}

  private record Small(int value) implements Id {}

  private record Large(long value) implements Id {}

  private interface Contact {}

  private interface Online extends Contact {}

  private record Email(String address) implements Online, Serializable {}

  private record Street(String name) implements Serializable {}

  private enum Unlisted implements Contact {
    SECRET {}
  }

  private record Pair<A>(String name, A value) {}

  /** Joins one element with one, so that different keys hardly meet in a reducer. */
  private long joinOne(Mapper<Integer, Object> left, Mapper<Integer, Object> right) {
    return range(1, 2).withShufflePartitions(8).join(range(1, 3), left, right, (a, _) -> a).count();
  }

  private void assertJoinFails(
      Mapper<Integer, Object> left, Mapper<Integer, Object> right, String place, String rightType) {
    assertThatThrownBy(() -> joinOne(left, right))
        .isInstanceOf(RuntimeFailure.class)
        .hasMessageContaining(
            place
                + " has the type java.lang.Integer on the left and "
                + rightType
                + " on the right");
  }

  @Test
  void keysOfTwoTypesFailAJoinWhereverTheyAreSent() {
    assertJoinFails(x -> x, x -> x + 7L, "the key", "java.lang.Long");
    assertJoinFails(x -> x, String::valueOf, "the key", "java.lang.String");
    assertJoinFails(x -> List.of("a", x), x -> List.of("a", x + 0L), "key[1]", "java.lang.Long");
    assertJoinFails(x -> Map.entry(x, ""), _ -> Map.entry(0L, ""), "key.key", "java.lang.Long");
    assertJoinFails(
        x -> new Pair<>("a", List.of(x)),
        _ -> new Pair<>("a", List.of(0.0)),
        "key.Pair.value[0]",
        "java.lang.Double");
  }

  @Test
  void keysOfOneTypeMayHaveDifferentClasses() {
    assertThat(joinOne(x -> List.of(x), x -> new ArrayList<>(List.of(x)))).isOne();
    assertThat(joinOne(x -> Arrays.asList(x, null), x -> List.of(x, "a", 1))).isZero();
    assertThat(joinOne(x -> new Small(x), x -> new Large(x))).isZero();
    assertThat(joinOne(_ -> ZoneOffset.UTC, _ -> ZoneId.of("Europe/Oslo"))).isZero();
    Mapper<Integer, Object> mixed = x -> x == 0 ? "zero" : x;
    assertThat(range(2, 2).join(range(9, 3), mixed, x -> x, (a, _) -> a).toList())
        .containsExactly(1);
  }

  @Test
  void keysWithACommonInterfaceOfTheProgramAreOfOneType() {
    assertThat(joinOne(_ -> new Email("a"), _ -> Unlisted.SECRET)).isZero();
    assertThat(joinOne(_ -> List.of(Unlisted.SECRET), _ -> List.of(new Email("a")))).isZero();
    assertThatThrownBy(() -> joinOne(_ -> new Email("a"), _ -> new Street("a")))
        .hasMessageContainingAll("cannot be equal", "$Email", "$Street");
  }

  @Test
  void topReturnsWhatAStableSortBeginsWith() {
    var random = new Random(1);
    List<Pair<Integer>> all =
        IntStream.range(0, 200).mapToObj(i -> new Pair<>("n" + i, random.nextInt(20))).toList();
    Dataset<Pair<Integer>> pairs = Dataset.of(engine, all, 4);
    Ordering<Pair<Integer>> descending =
        Ordering.<Pair<Integer>, Integer>by(Pair::value).reversed();

    for (int count : List.of(0, 25, Integer.MAX_VALUE)) {
      assertThat(pairs.top(count, descending))
          .isEqualTo(
              all.stream().sorted(Comparator.comparingInt(p -> -p.value())).limit(count).toList());
    }
    assertThat(range(10, 3).top(3, Ordering.by((Integer x) -> x % 2).thenBy(x -> -x)))
        .containsExactly(8, 6, 4);
    assertThat(range(10, 3).top(1, (a, b) -> b.compareTo(a))).containsExactly(9);
    assertThatIllegalArgumentException().isThrownBy(() -> pairs.top(-1, descending));
  }

  @Test
  @SuppressWarnings("NullAway") // Programs without null checks do this.
  void elementsMayBeNullButKeysAndReducedValuesMayNot() {
    Dataset<String> names = Dataset.of(engine, Arrays.asList("a", null), 2);

    assertThat(names.toList()).containsExactly("a", null);
    assertThat(names.groupBy(Objects::isNull).toList()).hasSize(2);
    assertThatThrownBy(() -> names.groupBy(x -> x).count()).hasMessageContaining("a key is null");
    assertThatThrownBy(() -> range(2, 1).reduceByKey(_ -> 0, x -> x, (_, _) -> null).count())
        .hasMessageContaining("returned null as a value");
  }

  @Test
  void allStreamsAreClosedAlsoAfterAFailure() {
    Dataset<Integer> numbers =
        Dataset.read(engine, List.of(0), (n, _) -> Stream.of(n).onClose(() -> record("source", 0)))
            .mapPartitions((_, part, _) -> part.toList().stream().onClose(() -> record("step", 0)));

    assertThat(numbers.count()).isOne();
    assertThat(numbers.toList()).containsExactly(0);
    assertThatThrownBy(numbers.map(x -> 1 / x)::count).hasMessageContaining("by zero");
    assertThatThrownBy(numbers.map(x -> 1 / x)::toList).hasMessageContaining("by zero");
    assertThat(List.of(countOf("source"), countOf("step"))).containsOnly(4);
  }

  /** The first partition never ends. The second one fails as soon as the first is running. */
  private Dataset<Integer> endlessAndFailing(String name) {
    return Dataset.read(
            engine,
            List.of(true, false),
            (endless, _) -> {
              if (endless) {
                return Stream.iterate(record(name + " started", 0), x -> x)
                    .onClose(() -> record(name + " stopped", 0));
              }
              CLUSTER.await("the other task has started", () -> countOf(name + " started") > 0);
              throw new IOException("bad source");
            })
        .filter(x -> x > 0);
  }

  @Test
  void theFirstFailureIsThrownAndStopsTheOtherTasks() {
    Map.<String, Runnable>of(
            "count", () -> endlessAndFailing("count").count(),
            "list", () -> endlessAndFailing("list").toList(),
            "shuffle", () -> endlessAndFailing("shuffle").groupBy(x -> x).groupBy(_ -> 1).count())
        .forEach((name, operation) -> {
          assertThatThrownBy(operation::run)
              .isInstanceOf(RuntimeFailure.class)
              .hasMessageContaining("bad source");
          CLUSTER.await(name + " has stopped", () -> countOf(name + " stopped") > 0);
        });
  }

  @Test
  void eachStageIsAJobThatIsNamedAfterItsCall() {
    var options =
        JobOptions.named("parity")
            .withTasks(
                Options.DEFAULT.withTarget(Target.node(CLUSTER.nodes().getLast().self().id())));
    Dataset<String> nodes =
        range(10, 3)
            .withJobOptions(options)
            .withShufflePartitions(2)
            .filter(x -> x > 0)
            .reduceByKey(x -> x % 2, x -> x, Integer::sum)
            .mapPartitions((_, _, task) -> Stream.of(task.node().value()));

    assertThat(nodes.toList()).containsOnly(CLUSTER.nodes().getLast().self().id().value());
    CLUSTER.await(
        "both jobs have ended",
        () -> jobs("parity").filter(job -> !job.state().equals("running")).count() == 2);
    assertThat(
            jobs("parity")
                .map(job ->
                    job.name().replaceAll(":[0-9]+", ":N")
                        + " "
                        + job.state()
                        + " "
                        + job.inputs().done()
                        + "/"
                        + job.inputs().total()))
        .containsExactlyInAnyOrder(
            "parity: reduceByKey at DatasetTest.java:N (of, filter) finished 3/3",
            "parity: toList at DatasetTest.java:N (reduceByKey, mapPartitions) finished 2/2");
  }

  private static Stream<JobStatus> jobs(String prefix) {
    String address = CLUSTER.nodes().getFirst().self().address();
    try (var operator = OperatorClient.of(address, NodeSettings.defaults())) {
      String json = operator.query(JobReporter.SERVICE, "list", "{}", Duration.ofSeconds(30));
      return Stream.of(new ObjectMapper().readValue(json, JobStatus[].class))
          .filter(job -> job.name().startsWith(prefix));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Test
  void aLongChainOfStepsIsOneTask() {
    Dataset<Integer> numbers = range(1, 1);
    for (int i = 0; i < 300; i++) {
      numbers = numbers.map(x -> x + 1);
    }

    assertThat(numbers.toList()).containsExactly(300);
  }

  @Test
  void aTaskCanUseADataset() {
    long groups =
        engine
            .submit(
                (List<String> words, TaskContext task) ->
                    Dataset.of(task.engine(), words, 3).groupBy(String::length).count(),
                List.of("a", "b", "cc"))
            .join();

    assertThat(groups).isEqualTo(2);
  }

  @Test
  void limitsAreCheckedBeforeAnythingRuns() {
    assertThatThrownBy(() -> range(0, 1_000).withShufflePartitions(256).groupBy(x -> x))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage(
            "groupBy would shuffle 1000 partitions into 256, which makes 256000 parts, and the limit is 250000; call withShufflePartitions(250) before it, or read fewer and larger sources");
    assertThatIllegalArgumentException().isThrownBy(() -> range(1, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> range(1, 1).withShufflePartitions(0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> range(1, 1).withJobOptions(JobOptions.DEFAULT.withKeys(String::valueOf)));
  }
}

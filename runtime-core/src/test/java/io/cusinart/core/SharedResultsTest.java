package io.cusinart.core;

import static io.cusinart.core.ResultCluster.LARGE;
import static io.cusinart.core.ResultCluster.PATIENCE;
import static io.cusinart.core.ResultCluster.noise;
import static io.cusinart.core.ResultCluster.on;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.SharedResult;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.blocks.BlockUsage;
import io.cusinart.core.operator.debug.TaskRecording;
import io.cusinart.core.operator.debug.TaskSummary;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests results that stay on the workers. After each test, all stores must be empty. */
@Tag("cluster")
@Timeout(120)
@Tag("slow")
@Tag("client")
final class SharedResultsTest {

  private static final AtomicInteger RUNS = new AtomicInteger();

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static ResultCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static ExecutionEngine engine;

  @SuppressWarnings("NullAway.Init")
  private static Path data;

  /** Returns other bytes at each run. */
  record Unsteady() implements DistributedComputation<Integer, byte[]>, NamedComputation {
    @Override
    public byte[] execute(Integer bytes, TaskContext task) {
      return noise(RUNS.incrementAndGet(), bytes);
    }

    @Override
    public String computationName() {
      return "dice";
    }
  }

  @BeforeAll
  static void startCluster(@TempDir Path directory) {
    data = directory;
    cluster = new ResultCluster(directory, "max-memory = 4 MiB, max-disk = 48 MiB");
    engine = cluster.engine;
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @AfterEach
  void nothingIsLeft() {
    cluster.awaitEmpty();
  }

  private static SharedResult<byte[]> share(long seed, int bytes, Options options) {
    return engine.submitShared((size, _) -> noise(seed, size), bytes, options);
  }

  private static TaskHandle<Integer> hash(Shared<byte[]> input, Options options) {
    return engine.submit((bytes, _) -> Arrays.hashCode(bytes.get()), input, options);
  }

  private static int hashOf(long seed, int bytes) {
    return Arrays.hashCode(noise(seed, bytes));
  }

  @Test
  void aResultMovesBetweenWorkersOnceAndNotThroughTheClient() {
    long before = cluster.sum(BlockUsage::fetchedBytes);
    long ofClient = ResultCluster.blocksOf(cluster.client).usage().fetchedBytes();
    try (var result = share(1, 2_000_000, on(1))) {
      List<TaskHandle<Integer>> readers =
          Stream.generate(() -> hash(result, on(2))).limit(4).toList();

      assertThat(readers).allMatch(reader -> reader.join() == hashOf(1, 2_000_000));
      assertThat(cluster.sum(BlockUsage::fetchedBytes) - before).isEqualTo(result.task().join());
      assertThat(ResultCluster.blocksOf(cluster.client).usage().fetchedBytes()).isEqualTo(ofClient);
      assertThat(readers.getFirst().explain().toString())
          .contains(result.task().join() + " bytes of shared results fetched");
      assertThat(result.get()).isEqualTo(noise(1, 2_000_000));
    }
  }

  @Test
  void aTaskRunsWhereItsInputIs() {
    for (int worker = 1; worker <= 3; worker++) {
      try (var result = share(worker, LARGE, on(worker))) {
        assertThat(engine.submit((_, task) -> task.node().value(), result).join())
            .isEqualTo("local-" + worker);
      }
    }
  }

  @Test
  void aDependentWaitsOnItsSubmitterWhileItsTimeoutDoesNotRun() {
    TaskGate gate = TaskGate.create();
    try (var slow = engine.submitShared(gate.heldTask(), 20)) {
      Options brief = Options.DEFAULT.withTimeout(Duration.ofSeconds(2));
      TaskHandle<Integer> dependent = engine.submit((x, _) -> x.get() + 1, slow, brief);
      TaskHandle<Integer> clock = engine.submit(gate.heldTask(), 0, brief);

      assertThat(dependent.explain().waitingFor()).contains("the result of " + slow.task().id());
      assertThat(dependent.explain().toString()).doesNotContain("predicted");
      assertThatThrownBy(clock::join).hasMessageContaining("DEADLINE");
      gate.open();
      assertThat(dependent.join()).isEqualTo(21);
      assertThat(dependent.explain().toString()).contains("predicted");
    }
  }

  @Test
  void aFailureReachesAllDependentsWithoutStartingThem() {
    try (SharedResult<Integer> first = engine.submitShared((x, _) -> 1 / x, 0);
        SharedResult<Integer> second = engine.submitShared((x, _) -> x.get(), first)) {
      Outcome<Integer> outcome = Stages.join(engine.submit((x, _) -> x.get(), second).outcome());

      assertThatThrownBy(outcome::orThrow).hasMessageContaining("/ by zero");
      assertThat(outcome.receipt().attempts()).isEmpty();
      assertThatThrownBy(second::get).isInstanceOf(RuntimeFailure.ComputationFailed.class);
    }
  }

  @Test
  void cancellingATaskCancelsItsDependentsAndClosingCancelsOnlyAnUnneededOne() {
    TaskGate gate = TaskGate.create();
    SharedResult<Integer> cancelled = engine.submitShared(gate.heldTask(), 1);
    SharedResult<Integer> unneeded = engine.submitShared(gate.heldTask(), 2);
    SharedResult<Integer> needed = engine.submitShared(gate.heldTask(), 3);
    TaskHandle<Integer> doomed = engine.submit((x, _) -> x.get(), cancelled);
    TaskHandle<Integer> reader = engine.submit((x, _) -> x.get(), needed);

    cancelled.task().cancel();
    Stream.of(cancelled, unneeded, needed).forEach(SharedResult::close);

    assertThatThrownBy(doomed::join).isInstanceOf(CancellationException.class);
    assertThatThrownBy(unneeded.task()::join).isInstanceOf(CancellationException.class);
    assertThatThrownBy(needed::get).hasMessageContaining("was closed");
    assertThatThrownBy(() -> engine.submit((x, _) -> x.get(), needed))
        .hasMessageContaining("was closed");
    gate.open();
    assertThat(reader.join()).isEqualTo(3);
  }

  @Test
  void anUnreachableHandleIsReleased() {
    share(1, LARGE, Options.DEFAULT).task().join();

    await()
        .atMost(PATIENCE)
        .until(() -> {
          System.gc();
          return cluster.sum(BlockUsage::memoryBytes) == 0;
        });
  }

  @Test
  void aShuffleOfFourTimesTheMemorySpillsAndReadsEachPartInOrder() {
    long spilled = cluster.sum(BlockUsage::spilledBytes);
    List<SharedResult<Parts<long[]>>> mappers =
        engine.mapShared(
            (first, _) ->
                new Parts<>(
                    LongStream.range(first, first + 8_000).mapToObj(SharedResultsTest::row),
                    5,
                    row -> (int) (row[0] % 4)),
            List.of(0L, 8_000L, 16_000L, 24_000L, 32_000L, 40_000L),
            JobOptions.named("rows"));
    List<List<Shared<Iterable<long[]>>>> inputs =
        IntStream.range(0, 5)
            .mapToObj(part -> mappers.stream().map(each -> each.<long[]>part(part)).toList())
            .toList();

    List<List<Long>> keys = engine.mapAll((parts, _) -> keysOf(parts), inputs);

    for (int part = 0; part < 5; part++) {
      int index = part;
      assertThat(keys.get(part))
          .isEqualTo(LongStream.range(0, 48_000).filter(key -> key % 4 == index).boxed().toList());
    }
    assertThat(cluster.sum(BlockUsage::spilledBytes) - spilled).isGreaterThan(20L << 20);
    assertThat(mappers.getFirst().<long[]>part(1).get()).hasSize(2_000);
    mappers.forEach(SharedResult::close);
  }

  @SuppressWarnings("NullAway") // Programs without null checks may return null.
  private static Object absent(int key) {
    return Map.of().get(key);
  }

  private static long[] row(long key) {
    long[] row = new Random(key).longs(128).toArray();
    row[0] = key;
    return row;
  }

  private static List<Long> keysOf(List<Shared<Iterable<long[]>>> parts) {
    var keys = new ArrayList<Long>();
    parts.forEach(
        part -> part.get().forEach(row -> keys.add(Arrays.equals(row, row(row[0])) ? row[0] : -1)));
    return keys;
  }

  @Test
  void misuseIsExplained() {
    try (SharedResult<Integer> whole = engine.submitShared((x, _) -> x, 1);
        SharedResult<Parts<Integer>> parts =
            engine.submitShared((n, _) -> new Parts<>(Stream.of(0, 1), n, x -> x), 2);
        SharedResult<Parts<Integer>> stray =
            engine.submitShared((n, _) -> new Parts<>(Stream.of(7), n, x -> x), 2)) {
      assertThatThrownBy(parts::get).hasMessageContaining("has the parts 0 to 1");
      assertThatThrownBy(() -> engine.submit((x, _) -> x.get(), parts.part(2)).join())
          .hasMessageContaining("but not 2");
      assertThatThrownBy(() -> whole.part(0).get()).hasMessageContaining("has no parts");
      assertThatThrownBy(stray.task()::join)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("returned 7");
      String misplaced = "only be in the computation or the input";
      assertThatThrownBy(() -> engine.share(List.of(whole))).hasMessageContaining(misplaced);
      assertThatThrownBy(() -> cluster.client.services().objects().encode(whole))
          .hasMessageContaining(misplaced);
      assertThatThrownBy(() -> engine.submit((x, _) -> List.of(x), whole).join())
          .hasMessageContaining(misplaced);
      assertThatThrownBy(() -> cluster.workers.engine().submit((x, _) -> x.get(), whole))
          .hasMessageContaining("another engine");
      Options keyed = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("key"));
      assertThatThrownBy(() -> engine.submitShared((x, _) -> x, 1, keyed))
          .hasMessageContaining("effectively-once");
    }
  }

  @Test
  void mapsAndExecutorsDependOnTheHandlesThatTheyCapture() throws Exception {
    try (SharedResult<Integer> ten = engine.submitShared((x, _) -> x, 10);
        SharedResult<Integer> twenty = engine.submitShared((x, _) -> x, 20);
        SharedResult<Object> nothing = engine.submitShared((key, _) -> absent(key), 0);
        ExecutorService executor = engine.asExecutorService()) {
      byte[] padding = new byte[5_000];
      List<SharedResult<Integer>> inputs =
          IntStream.range(0, 3_000).mapToObj(i -> i / 500 % 2 == 0 ? ten : twenty).toList();

      assertThat(engine.mapAll((x, _) -> x.get() + ten.get() + padding[0], inputs))
          .isEqualTo(inputs.stream().map(each -> each.get() + 10).toList());
      assertThat(executor.submit((Callable<Integer> & Serializable) () -> twenty.get()).get())
          .isEqualTo(20);
      assertThat(nothing.get()).isNull();
    }
  }

  @Test
  void nestedTasksUseTheHandlesOfTheirParentWhoseOwnHandlesCloseWithIt() {
    SharedResult<byte[]> result = share(1, LARGE, on(1));
    TaskHandle<Integer> parent =
        engine.submit(
            (input, task) -> {
              SharedResult<byte[]> own =
                  task.engine().submitShared((x, _) -> x.get().clone(), input, on(3));
              assertThat(own.get()).hasSize(LARGE);
              return task.engine().submit((x, _) -> Arrays.hashCode(x.get()), own, on(1)).join();
            },
            result,
            on(2));
    result.close();

    assertThat(parent.join()).isEqualTo(hashOf(1, LARGE));
  }

  @Test
  void shippedClassesAreStoredAndFetched(@TempDir Path directory) throws Exception {
    String source =
        """
        SharedResult<Parts<Helper>> parts = task.engine().submitShared(
            (n, t) -> new Parts<>(java.util.stream.Stream.generate(Helper::new).limit(n), 1, x -> 0), 3000);
        Shared<Iterable<Helper>> part = parts.part(0);
        SharedResult<Item> count = task.engine().submitShared((x, t) -> {
          int n = 0;
          for (Helper each : part.get()) n++;
          return new Item(n);
        }, new Helper());
        return task.engine().mapAll((x, t) -> count.get().value() + x, List.of(1, 2));
        """;
    TestBuild build = TestBuild.compile(directory, 0, source);
    try (Cusinart program =
        build.asProgram(
            () -> Cusinart.connect(cluster.workers.nodes().getFirst().self().address()))) {
      assertThat(program.engine().submitShared(build.computation(), 0).get())
          .isEqualTo(List.of(3_001, 3_002));
    }
  }

  @Test
  void aLostChainIsComputedAgainWithItsReleasedInputsAndSharedValuesAndUsesNoAttempt() {
    SharedResult<byte[]> last = share(1, LARGE, Options.DEFAULT);
    byte[] expected = noise(1, LARGE);
    for (int i = 0; i < 40; i++) {
      try (var previous = last;
          Shared<Integer> index = engine.share(i)) {
        last = engine.submitShared((x, _) -> increment(x.get(), index.get()), previous);
      }
      expected = increment(expected, i);
    }
    cluster.lose(last);

    TaskHandle<Integer> reader = hash(last, Options.DEFAULT.withDelivery(Delivery.atMostOnce()));

    assertThat(reader.join()).isEqualTo(Arrays.hashCode(expected));
    assertThat(Stages.join(reader.outcome()).receipt().attempts()).hasSize(1);
    last.close();
  }

  private static byte[] increment(byte[] bytes, int index) {
    byte[] next = bytes.clone();
    next[index]++;
    return next;
  }

  @Test
  void aRecomputationThatDiffersFailsOnlyIfTheResultWasRead() {
    try (var unread = engine.submitShared(new Unsteady(), LARGE);
        var read = engine.submitShared(new Unsteady(), LARGE)) {
      hash(read, Options.DEFAULT).join();
      cluster.lose(unread);
      cluster.lose(read);

      assertThat(hash(unread, on(1)).join()).isEqualTo(hash(unread, on(2)).join());
      assertThatThrownBy(() -> hash(read, Options.DEFAULT).join())
          .isInstanceOf(RuntimeFailure.ResultLost.class)
          .hasMessageContainingAll("[dice]", "differs", "Set.copyOf", "enums");
    }
  }

  @Test
  void aResultWithASingleAttemptIsNeverComputedAgain() {
    try (var result =
        engine.submitShared(
            new Unsteady(), LARGE, Options.DEFAULT.withDelivery(Delivery.atMostOnce()))) {
      cluster.lose(result);
      int runs = RUNS.get();

      assertThatThrownBy(() -> hash(result, Options.DEFAULT).join())
          .isInstanceOf(RuntimeFailure.ResultLost.class);
      assertThatThrownBy(result::get).isInstanceOf(RuntimeFailure.ResultLost.class);
      assertThat(RUNS).hasValue(runs);
    }
  }

  @Test
  void aDamagedFileIsComputedAgainForLocalAndRemoteReaders() throws IOException {
    for (int reader = 1; reader <= 2; reader++) {
      try (var result = share(reader, 6_000_000, on(1))) {
        result.task().join();
        try (Stream<Path> files = Files.list(data.resolve("local-1/spilled-results"));
            var file = new RandomAccessFile(files.findFirst().orElseThrow().toFile(), "rw")) {
          file.seek(3_000_000);
          file.writeLong(0);
        }

        assertThat(hash(result, on(reader)).join()).isEqualTo(hashOf(reader, 6_000_000));
      }
      cluster.awaitEmpty();
    }
  }

  @Test
  void replayRefusesATaskWhoseDependenciesAnEarlierReleaseHasNotRecorded(@TempDir Path directory)
      throws IOException {
    var summary = new TaskSummary("t-1-2", "local-1", 1, 0, "reader", "", "");
    var code =
        new TaskRecording.Code(List.of(), "", NodeSettings.defaults().kernel().serialization());
    var recording =
        new TaskRecording(summary, new byte[0], new byte[0], Map.of(), code, true, null);
    Path file = Files.write(directory.resolve("task"), recording.toBytes());

    assertThatThrownBy(Replay.of(file)::run)
        .hasMessageContaining("t-1-2 depends on shared results");
  }

  @Test
  void aFullDiskFailsTheProducerAndNamesTheSetting() {
    try (var endless =
        engine.submitShared(
            (size, _) -> new Parts<>(Stream.generate(() -> new byte[size]), 1, _ -> 0), 100_000)) {
      assertThatThrownBy(endless.task()::join)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("cusinart.shared.max-disk");
    }
  }

  @Test
  void reconciliationDeletesOnlyWhatTheOwnerNoLongerKnows() {
    try (var kept =
        engine.submitShared(new Unsteady(), LARGE, on(1).withDelivery(Delivery.atMostOnce()))) {
      kept.task().join();
      BlockService worker = ResultCluster.blocksOf(cluster.workers.nodes().getFirst());
      long before = worker.usage().memoryBytes();
      // As after a release that was lost, or an attempt that ended late.
      worker.storeSmall(new TaskId(kept.task().id().submitter(), Long.MAX_VALUE), 1, new byte[100]);

      worker.reconcile();

      await().atMost(PATIENCE).until(() -> worker.usage().memoryBytes() == before);
      assertThat(kept.get()).hasSize(LARGE);
    }
  }
}

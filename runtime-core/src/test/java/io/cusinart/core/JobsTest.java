package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests jobs and shared values with two workers and a client. */
@Tag("cluster")
@Timeout(120)
@Tag("client")
final class JobsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final AtomicInteger TABLES = new AtomicInteger();
  private static final AtomicInteger RUNS = new AtomicInteger();
  private static final Map<Integer, Integer> RUNS_BY_INPUT = new ConcurrentHashMap<>();

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static Cusinart client;

  /** A computation of more than one chunk that counts its copies. */
  record Table(String text) implements DistributedComputation<Integer, Integer> {
    Table {
      TABLES.incrementAndGet();
    }

    static Table large() {
      var table = new Table("0123456789".repeat(120_000));
      TABLES.set(0);
      return table;
    }

    @Override
    public Integer execute(Integer position, TaskContext task) {
      return text.charAt(position) - '0';
    }
  }

  /** Counts its runs, and waits for the gate if its input is negative. */
  record MostlyTiny(TaskGate.Held gate) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws InterruptedException {
      RUNS.incrementAndGet();
      return input < 0 ? gate.execute(input, task) : input;
    }
  }

  @BeforeAll
  static void startCluster() {
    cluster = Cusinart.local(2);
    List<String> seeds = List.of(cluster.nodes().getFirst().self().address());
    client = Cusinart.connect(NodeSettings.defaults().withName("client").withSeeds(seeds));
  }

  @AfterAll
  static void stopCluster() {
    client.close();
    cluster.close();
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private static <T> CompletableFuture<T> inBackground(Supplier<T> job) {
    return CompletableFuture.supplyAsync(job, Thread::startVirtualThread);
  }

  @Test
  void aLargeComputationIsDecodedOncePerWorker() {
    assertThat(client.engine().mapAll(Table.large(), numbers(300)))
        .isEqualTo(numbers(300).stream().map(n -> n % 10).toList());
    assertThat(TABLES).hasValueBetween(1, 2);
  }

  @Test
  void aSharedValueIsFetchedOncePerWorkerUntilItIsClosed() {
    Shared<Table> table = client.engine().share(Table.large());
    DistributedComputation<Integer, Integer> read = (n, task) -> table.get().execute(n, task);
    for (int i = 0; i < 3; i++) {
      assertThat(client.engine().broadcast(read, 1_199_997).values())
          .map(each -> Stages.join(each))
          .containsExactly(7, 7);
    }
    assertThat(TABLES).hasValue(2);

    table.close();

    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThatThrownBy(() -> client.engine().submit(read, 0).join())
                .hasMessageContaining("closed by its owner client"));
  }

  @Test
  void aFailedMapAllNamesTheIndexOfTheInput() {
    List<String> texts = numbers(5_000).stream().map(n -> n == 4_321 ? "x" : "1").toList();

    assertThatThrownBy(() -> client.engine().mapAll(new MapAllTest.Parse(), texts))
        .isInstanceOf(RuntimeFailure.ComputationFailed.class)
        .hasMessageEndingWith("(input at index 4321)");
  }

  @Test
  void anInputThatIsNotSerializableIsNamedByItsIndex() {
    List<Object> inputs = List.of(0, 1, new Thread(), 3);

    assertThatThrownBy(() -> client.engine().mapAll((Object _, TaskContext _) -> 0, inputs))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageEndingWith("(input at index 2)");
  }

  @Test
  void aStreamPairsEveryOutcomeWithItsInputAndContinuesAfterFailures() {
    List<String> texts = numbers(10_000).stream().map(n -> n % 1_000 == 7 ? "x" : "" + n).toList();

    try (var outcomes = client.engine().stream(new MapAllTest.Parse(), texts)) {
      assertThat(outcomes.toList())
          .hasSize(texts.size())
          .allMatch(each -> each.input().equals(texts.get((int) each.index())))
          .allMatch(each ->
              each.isCompleted() ? each.orThrow() == each.index() : each.input().equals("x"));
    }
  }

  @Test
  void aStreamOfEndlessInputsReadsABoundedNumberAndIsCancelledByClose() {
    var read = new AtomicInteger();
    Iterable<Integer> endless = () -> Stream.generate(read::incrementAndGet).iterator();

    try (var outcomes =
        client.engine().stream((Integer _, TaskContext _) -> new byte[1 << 20], endless)) {
      assertThat(outcomes.limit(60).filter(InputOutcome::isCompleted).count()).isEqualTo(60);
    }

    await().atMost(PATIENCE).until(() -> client.running().engine().current().tasksOut() == 0);
    assertThat(read).hasValueLessThan(5_000);
  }

  @Test
  void largeResultsDoNotFillTheHeapOnceTheirComputationIsKnownToBeFast() {
    DistributedComputation<Integer, byte[]> large = (_, _) -> new byte[1 << 20];

    for (int round = 0; round < 5; round++) {
      try (var outcomes = client.engine().stream(large, numbers(4_000))) {
        assertThat(outcomes.limit(60).map(each -> each.orThrow().length)).containsOnly(1 << 20);
      }
    }
  }

  @Test
  void inputsBehindALongOneInABatchRunElsewhereExactlyOnce() {
    TaskGate gate = TaskGate.create();
    List<Integer> inputs = numbers(20_000).stream().map(n -> n % 7_001 == 7_000 ? -n : n).toList();
    Options once = Options.DEFAULT.withDelivery(Delivery.atMostOnce());
    RUNS.set(0);

    var job =
        inBackground(() -> client.engine().mapAll(new MostlyTiny(gate.heldTask()), inputs, once));
    await().atMost(PATIENCE).until(() -> RUNS.get() >= inputs.size());
    gate.open();

    assertThat(job.join()).isEqualTo(inputs);
    assertThat(RUNS).hasValue(inputs.size());
  }

  @Test
  void aJobContinuesAfterItsClientWasRemoved() {
    TaskGate gate = TaskGate.create();
    long incarnation = client.self().incarnation();
    var job = inBackground(() -> client.engine().mapAll(gate.heldTask(), numbers(1_500)));
    gate.awaitStarted(100);

    client.running().down();
    await().atMost(PATIENCE).until(() -> client.self().incarnation() != incarnation);
    gate.open();

    assertThat(job.join()).isEqualTo(numbers(1_500));
  }

  /**
   * Counts the runs of each input. A multiple of 1,000 fails in its first {@code failures} runs.
   */
  record Unreliable(int failures) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      if (RUNS_BY_INPUT.merge(input, 1, Integer::sum) <= failures && input % 1_000 == 0) {
        var cause = new RuntimeFailure.Unavailable("no shard for " + input, Duration.ZERO);
        throw new UncheckedIOException(new IOException(cause));
      }
      return input;
    }
  }

  @Test
  void anUnavailableServiceIsRetriedUnlessTheTaskIsAtMostOnce() {
    RUNS_BY_INPUT.clear();
    Options once = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

    assertThat(client.engine().submit(new Unreliable(2), 0).join()).isZero();
    assertThatThrownBy(client.engine().submit(new Unreliable(2), 1_000, once)::join)
        .hasMessageContaining("no shard for 1000");
    assertThat(RUNS_BY_INPUT).isEqualTo(Map.of(0, 3, 1_000, 1));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void onlyTheUnavailableInputsOfAJobRunAgain(int failures) {
    RUNS_BY_INPUT.clear();

    try (var outcomes = client.engine().stream(new Unreliable(failures), numbers(10_000))) {
      assertThat(outcomes.filter(each -> !each.isCompleted()))
          .hasSize(failures < 3 ? 0 : 10)
          .allSatisfy(each ->
              assertThatThrownBy(each::orThrow)
                  .isInstanceOf(RuntimeFailure.ComputationFailed.class)
                  .hasMessageContaining("no shard for " + each.input() + " "));
    }
    assertThat(RUNS_BY_INPUT)
        .hasSize(10_000)
        .allSatisfy((input, runs) -> assertThat(runs).isEqualTo(input % 1_000 == 0 ? 3 : 1));
  }
}

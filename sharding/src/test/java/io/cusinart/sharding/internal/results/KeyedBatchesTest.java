package io.cusinart.sharding.internal.results;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.internal.results.Claimant;
import io.cusinart.core.internal.results.ResultClaims;
import io.cusinart.core.services.KernelServices;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the batches of jobs with keys, on a worker with the real store. */
@Tag("cluster")
@Timeout(120)
final class KeyedBatchesTest {

  private static final List<Integer> INPUTS = IntStream.range(0, 600).boxed().toList();
  private static final Duration DAY = Duration.ofDays(1);

  /** The action that the chosen input of a job runs before it returns. */
  private interface Action {
    void run(int input, TaskContext task) throws Exception;
  }

  /** The events of one test. Its keys are numbers. */
  private static final class Script {
    final Queue<Integer> runs = new ConcurrentLinkedQueue<>();
    final Set<Integer> claimedEarly = ConcurrentHashMap.newKeySet();
    final AtomicInteger watches = new AtomicInteger();

    /** The first input that runs while the keys of two later ones in its batch are claimed. */
    final CompletableFuture<Integer> chosen = new CompletableFuture<>();

    volatile Action action = (_, _) -> {};
    final Set<Integer> failing = ConcurrentHashMap.newKeySet();

    /** Replacements for the puts of some keys. */
    final Map<Integer, BiFunction<String, byte[], CompletionStage<byte[]>>> puts =
        new ConcurrentHashMap<>();
  }

  private record ObservedStore(Script script) implements ResultStore, ResultClaims {
    @Override
    public CompletionStage<byte[]> putIfAbsent(String key, byte[] result, Duration timeToLive) {
      return script
          .puts
          .getOrDefault(Integer.valueOf(key), KeyedBatchesTest::put)
          .apply(key, result);
    }

    @Override
    public CompletionStage<Optional<byte[]>> find(String key) {
      return real.find(key);
    }

    @Override
    public CompletionStage<KeyState> claim(
        String key, Claimant claimant, @Nullable Claimant replaced, Duration lease) {
      if (claimant.attempt() < 0) {
        script.claimedEarly.add(Integer.valueOf(key));
      }
      return real.claim(key, claimant, replaced, lease);
    }

    @Override
    public void recordDeparture(long node) {
      real.recordDeparture(node);
    }

    @Override
    public boolean hasDeparted(long node) {
      return real.hasDeparted(node);
    }

    @Override
    public CompletionStage<Boolean> awaitEnd(String key, Claimant holder, Duration wait) {
      script.watches.incrementAndGet();
      return real.awaitEnd(key, holder, wait);
    }

    @Override
    public void release(String key, Claimant holder, Duration lease) {
      real.release(key, holder, lease);
    }
  }

  /** Returns its input. */
  record Step() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws Exception {
      Script script = task.service(Script.class);
      script.runs.add(input);
      if (script.claimedEarly.containsAll(List.of(input, input + 1, input + 2))
          && script.chosen.complete(input)) {
        script.action.run(input, task);
      }
      if (script.failing.contains(input)) {
        throw new IllegalStateException("thrown");
      }
      return input;
    }
  }

  private static final AtomicInteger TESTS = new AtomicInteger();

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static ShardedResultStore real;

  private final Script script = new Script();

  /** Each test has its own range of inputs, which are also its keys. */
  private final int first = TESTS.incrementAndGet() * 10_000;

  private final List<Integer> inputs = INPUTS.stream().map(each -> first + each).toList();
  private final JobOptions keyed = JobOptions.DEFAULT.withKeys((Integer each) -> each.toString());

  @BeforeAll
  static void start() {
    cluster = Cusinart.local(1);
    real = (ShardedResultStore) cluster.service(ResultStore.class);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void provideScript() {
    var _ = worker().provide(Script.class, script);
    var _ = worker().provide(ResultStore.class, new ObservedStore(script));
  }

  private static KernelServices worker() {
    return cluster.nodes().getFirst().services();
  }

  private static CompletionStage<byte[]> put(String key, byte[] result) {
    return real.putIfAbsent(key, result, DAY);
  }

  private static Options once(int key) {
    return Options.DEFAULT.withDelivery(Delivery.effectivelyOnce(Integer.toString(key)));
  }

  private List<Integer> mapAll(List<Integer> some) {
    return cluster.engine().mapAll(new Step(), some, keyed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void batchGoesOnWhileAResultIsStoredAndSendsItOnlyAfterwards(boolean blocking) {
    var stored = new AtomicBoolean();
    script.action =
        (input, _) -> {
          var next = new CompletableFuture<Void>();
          script.puts.put(
              input,
              (key, result) ->
                  next.thenCompose(_ -> put(key, result)).whenComplete((_, _) -> stored.set(true)));
          script.puts.put(
              input + 2,
              (key, result) -> put(key, result).whenComplete((_, _) -> next.complete(null)));
        };
    DistributedComputation<Integer, Integer> step =
        blocking ? DistributedComputation.blocking(new Step()) : new Step();
    // Otherwise all inputs would fit into the blocking pool before their run time is known.
    var _ = cluster.engine().mapAll(step, List.of(first - 1), keyed);

    try (var outcomes = cluster.engine().stream(step, inputs, keyed)) {
      outcomes.forEach(each -> {
        assertThat(each.orThrow()).isEqualTo(each.input());
        assertThat(stored.get() || !each.input().equals(script.chosen.getNow(0))).isTrue();
      });
    }

    assertThat(stored).isTrue();
    assertThat(script.runs).hasSize(inputs.size() + 1).containsAll(inputs);
  }

  @Test
  void resumedJobRunsOnlyTheInputsWithoutAResult() {
    var _ = mapAll(inputs.stream().filter(each -> each % 3 == 0).toList());

    assertThat(mapAll(inputs)).isEqualTo(inputs);
    assertThat(mapAll(inputs)).isEqualTo(inputs);
    assertThat(script.runs).containsExactlyInAnyOrderElementsOf(inputs);
    assertThat(script.claimedEarly).isNotEmpty();
  }

  @Test
  void eachElementGetsItsOwnOutcomeWhenTheStoreRefusesOrReplacesResults() {
    script.action =
        (input, _) -> {
          var full = new RuntimeFailure.Invalid("it is too large");
          script.puts.put(input, (_, _) -> CompletableFuture.failedStage(full));
          script.failing.add(input + 1);
          script.puts.put(input + 2, (key, _) -> put(key, worker().objects().encode(-1)));
        };
    var outcomes = new TreeMap<Integer, InputOutcome<Integer, Integer>>();

    try (var stream = cluster.engine().stream(new Step(), inputs, keyed)) {
      stream.forEach(each -> outcomes.put(each.input(), each));
    }

    int chosen = script.chosen.resultNow();
    assertThatThrownBy(() -> requireNonNull(outcomes.remove(chosen)).orThrow())
        .hasMessageContaining("too large");
    assertThatThrownBy(() -> requireNonNull(outcomes.remove(chosen + 1)).orThrow())
        .hasMessageContaining("thrown");
    assertThat(requireNonNull(outcomes.remove(chosen + 2)).orThrow()).isEqualTo(-1);
    assertThat(outcomes.values())
        .hasSize(inputs.size() - 3)
        .allMatch(each -> each.orThrow().equals(each.input()));
    script.puts.clear();
    script.failing.clear();
    assertThat(mapAll(List.of(chosen, chosen + 1))).containsExactly(chosen, chosen + 1);
  }

  @Test
  void putWithoutAReplyIsRepeatedWithoutRunningTheElementAgain() {
    script.action =
        (input, _) ->
            script.puts.put(
                input,
                (_, _) -> {
                  script.puts.clear();
                  return CompletableFuture.failedStage(new RuntimeFailure.Indeterminate("lost"));
                });

    assertThat(mapAll(inputs)).isEqualTo(inputs);
    assertThat(Stages.join(real.find(script.chosen.resultNow().toString()))).isPresent();
    assertThat(script.runs).containsExactlyInAnyOrderElementsOf(inputs);
  }

  @Test
  void slowElementHoldsUpNeitherTheOthersNorATaskThatNeedsALaterKey() {
    var others = new CountDownLatch(inputs.size() - 1);
    script.action =
        (input, task) -> {
          var _ = task.engine().submit(new Step(), input + 1, once(input + 1)).join();
          others.await();
        };

    try (var outcomes = cluster.engine().stream(new Step(), inputs, keyed)) {
      outcomes.forEach(_ -> others.countDown());
    }

    assertThat(script.chosen).isDone();
    assertThat(script.runs).containsExactlyInAnyOrderElementsOf(inputs);
  }

  @Test
  void cancelledBatchReleasesTheKeysThatItHasNotStarted() {
    script.action = (_, _) -> new CountDownLatch(1).await();
    try (var outcomes = cluster.engine().stream(new Step(), inputs, keyed)) {
      var remaining = outcomes.iterator();
      while (!script.chosen.isDone()) {
        var _ = remaining.next();
      }
    }

    assertThat(mapAll(inputs)).isEqualTo(inputs);
  }

  @Test
  void eachKeyRunsOnceInConcurrentJobsWithRepeatedKeysInOppositeOrders() {
    List<Integer> twice =
        inputs.stream().limit(200).flatMap(each -> List.of(each, each).stream()).toList();

    var other =
        CompletableFuture.supplyAsync(() -> mapAll(twice.reversed()), Thread::startVirtualThread);

    assertThat(mapAll(twice)).isEqualTo(twice);
    assertThat(other.join()).isEqualTo(twice.reversed());
    assertThat(script.runs).containsExactlyInAnyOrderElementsOf(inputs.subList(0, 200));
  }

  @Test
  void onlyTheFirstClaimOfADepartedNodeIsWaitedFor() {
    var departed = new Claimant(worker().membership().now().self().incarnation() + 1, "t", 1, 0);
    List<Integer> claimed = inputs.subList(0, 20);
    for (Integer each : claimed) {
      await()
          .atMost(Duration.ofMinutes(1))
          .pollDelay(Duration.ZERO)
          .ignoreExceptions()
          .until(() -> Stages.join(real.claim(each.toString(), departed, null, DAY)) != null);
    }
    var _ = cluster.engine().submit(new Step(), first, once(first)).join();
    script.watches.set(0);

    assertThat(mapAll(claimed)).isEqualTo(claimed);
    assertThat(script.watches).hasValue(0);
  }
}

package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.services.KernelServices;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The engine's side of effectively-once delivery, with a store whose failures the test chooses. */
@Tag("cluster")
@Timeout(60)
final class EffectivelyOnceTest {

  /** A store in memory. Keys that begin with a failure's name cause that failure. */
  private static final class Store implements ResultStore {

    final Map<String, byte[]> results = new ConcurrentHashMap<>();
    final Queue<String> runs = new ConcurrentLinkedQueue<>();
    final CountDownLatch running = new CountDownLatch(1);

    @Override
    public CompletionStage<byte[]> putIfAbsent(String key, byte[] result, Duration timeToLive) {
      if (key.startsWith("too-large")) {
        return CompletableFuture.failedStage(new RuntimeFailure.Invalid("it is too large"));
      }
      byte[] earlier = results.putIfAbsent(key, result);
      return key.startsWith("no-reply") || (key.startsWith("one-reply-lost") && earlier == null)
          ? CompletableFuture.failedStage(new RuntimeFailure.Indeterminate("no reply"))
          : CompletableFuture.completedStage(earlier == null ? result : earlier);
    }

    @Override
    public CompletionStage<Optional<byte[]>> find(String key) {
      return key.startsWith("down")
          ? CompletableFuture.failedStage(
              new RuntimeFailure.Unavailable("no leader", Duration.ZERO))
          : CompletableFuture.completedStage(
              Optional.ofNullable(results.get(key)).filter(_ -> !key.startsWith("race")));
    }
  }

  record Echo(String suffix) implements DistributedComputation<String, String> {

    @Override
    public String execute(String input, TaskContext task) {
      Store store = task.service(Store.class);
      store.runs.add(input);
      if (input.equals("throw")) {
        throw new IllegalStateException("thrown");
      }
      if (input.equals("wait")) {
        store.running.countDown();
        while (!task.cancelled()) {
          LockSupport.park();
        }
      }
      return input + suffix;
    }
  }

  private static final Store STORE = new Store();
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster = Cusinart.local(1);
    KernelServices node = cluster.nodes().getFirst().services();
    var _ = node.provide(ResultStore.class, STORE);
    var _ = node.provide(Store.class, STORE);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void forgetRuns() {
    STORE.runs.clear();
  }

  private static Options once(String key) {
    return Options.DEFAULT.withDelivery(Delivery.effectivelyOnce(key));
  }

  private static TaskHandle<String> submit(String key, String input) {
    return cluster.engine().submit(new Echo("!"), input, once(key));
  }

  private static Outcome<String> outcomeWithShortTimeout(String key) {
    Options options = once(key).withTimeout(Duration.ofSeconds(5));
    return Stages.join(cluster.engine().submit(new Echo("!"), "a", options).outcome());
  }

  @Test
  void taskWithAStoredResultDoesNotRun() {
    assertThat(submit("stored", "a").join()).isEqualTo("a!");
    assertThat(submit("stored", "b").join()).isEqualTo("a!");
    assertThat(STORE.runs).containsExactly("a");
  }

  @Test
  void taskThatLosesARaceReturnsTheResultOfTheWinner() {
    assertThat(submit("race", "a").join()).isEqualTo("a!");
    assertThat(submit("race", "b").join()).isEqualTo("a!");
    assertThat(STORE.runs).containsExactly("a", "b");
  }

  @Test
  void failureIsNotStored() {
    assertThatThrownBy(submit("failed", "throw")::join).hasMessageContaining("thrown");
    assertThat(submit("failed", "a").join()).isEqualTo("a!");
  }

  @Test
  void resultOfACancelledTaskIsNotStored() throws InterruptedException {
    TaskHandle<String> task = submit("cancelled", "wait");
    STORE.running.await();
    task.cancel();

    assertThat(Stages.join(task.outcome())).isNotInstanceOf(Outcome.Completed.class);
    assertThat(STORE.results).doesNotContainKey("cancelled");
  }

  @Test
  void callWithoutAReplyIsRepeatedWithoutRunningTheTaskAgain() {
    assertThat(submit("one-reply-lost", "a").join()).isEqualTo("a!");
    assertThat(STORE.runs).containsExactly("a");
  }

  @Test
  void outcomeSaysWhetherTheTaskRanWhenTheStoreFails() {
    assertThat(outcomeWithShortTimeout("down")).isInstanceOf(Outcome.Rejected.class);
    assertThat(STORE.runs).isEmpty();
    assertThat(outcomeWithShortTimeout("no-reply")).isInstanceOf(Outcome.Unknown.class);
    assertThatThrownBy(submit("too-large", "a")::join)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("[too-large] has run", "it is too large");
  }

  @Test
  void jobRunsOnlyTheInputsWithoutAResult() {
    JobOptions job = JobOptions.DEFAULT.withTasks(once("job")).withKeys((String input) -> input);
    List<String> all = IntStream.range(0, 3_000).mapToObj(Integer::toString).toList();
    var _ = cluster.engine().mapAll(new Echo("!"), all.subList(0, 2_990), job);
    STORE.runs.clear();

    try (var outcomes = cluster.engine().stream(new Echo("!"), all, job)) {
      assertThat(outcomes.toList())
          .hasSameSizeAs(all)
          .allMatch(each -> each.outcome().orThrow().equals(each.input() + "!"));
    }
    assertThat(STORE.runs).containsExactlyInAnyOrderElementsOf(all.subList(2_990, 3_000));
    assertThat(STORE.results).containsKey("job/7");
  }

  @Test
  void jobWithoutValidKeysIsRefused() {
    ExecutionEngine engine = cluster.engine();
    var echo = new Echo("");
    List<String> inputs = List.of("");
    JobOptions keyed = JobOptions.DEFAULT.withKeys((String input) -> input);

    assertThatThrownBy(() -> engine.mapAll(echo, inputs, once("all")))
        .hasMessageContaining("JobOptions.withKeys");
    assertThatThrownBy(() -> engine.mapAll(echo, inputs, keyed))
        .hasMessageContainingAll("index 0", "1 to 512 characters but has 0");
    Options atMostOnce = Options.DEFAULT.withDelivery(Delivery.atMostOnce());
    assertThatThrownBy(() -> engine.mapAll(echo, inputs, keyed.withTasks(atMostOnce)))
        .hasMessageContaining("atMostOnce");
  }
}

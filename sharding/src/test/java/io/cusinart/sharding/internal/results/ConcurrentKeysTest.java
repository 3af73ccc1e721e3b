package io.cusinart.sharding.internal.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.ResultStore;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.internal.results.Claimant;
import io.cusinart.core.internal.results.ResultClaims;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests tasks with one key that are in flight together, on a worker with the real store. */
@Tag("cluster")
@Timeout(120)
final class ConcurrentKeysTest {

  private static final Duration DAY = Duration.ofDays(1);

  /** The events of one test. */
  private static final class Script {
    final Queue<String> runs = new ConcurrentLinkedQueue<>();
    final CountDownLatch running = new CountDownLatch(1);
    final CountDownLatch proceed = new CountDownLatch(1);
  }

  /**
   * Passes all calls on, and counts the attempts that have found a key claimed. Claims of keys that
   * begin with "outage" wait for the quorum.
   */
  private record ObservedStore(
      ShardedResultStore real, Semaphore waiters, CompletableFuture<Void> quorum)
      implements ResultStore, ResultClaims {
    @Override
    public CompletionStage<byte[]> putIfAbsent(String key, byte[] result, Duration timeToLive) {
      return real.putIfAbsent(key, result, timeToLive);
    }

    @Override
    public CompletionStage<Optional<byte[]>> find(String key) {
      return real.find(key);
    }

    @Override
    public CompletionStage<KeyState> claim(
        String key, Claimant claimant, @Nullable Claimant replaced, Duration lease) {
      return (lacksQuorum(key) ? quorum : CompletableFuture.completedFuture(null))
          .thenCompose(_ -> real.claim(key, claimant, replaced, lease))
          .whenComplete((state, _) -> {
            if (state != null && state.holder() != null && !claimant.equals(state.holder())) {
              waiters.release();
            }
          });
    }

    @Override
    public boolean lacksQuorum(String key) {
      return key.startsWith("outage") && !quorum.isDone();
    }

    @Override
    public CompletionStage<Boolean> awaitEnd(String key, Claimant holder, Duration wait) {
      return real.awaitEnd(key, holder, wait);
    }

    @Override
    public void release(String key, Claimant holder, Duration lease) {
      real.release(key, holder, lease);
    }
  }

  /** Returns its input. An input that begins with "hold" waits for the test first. */
  record Step() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext task) throws InterruptedException {
      Script script = task.service(Script.class);
      script.runs.add(input);
      if (input.startsWith("hold")) {
        script.running.countDown();
        script.proceed.await();
      }
      return switch (input) {
        case "hold, throw" -> throw new IllegalStateException("thrown");
        case "hold, nest" -> task.engine().submit(this, "nested").join();
        default -> input;
      };
    }
  }

  /**
   * Nests one task for each key, or without a key for an empty one, and runs a step in the last.
   */
  record Nest() implements DistributedComputation<List<String>, String> {
    @Override
    public String execute(List<String> keys, TaskContext task) throws InterruptedException {
      if (keys.isEmpty()) {
        return new Step().execute("innermost", task);
      }
      Options options = keys.getFirst().isEmpty() ? Options.DEFAULT : once(keys.getFirst());
      return task.engine().submit(this, keys.stream().skip(1).toList(), options).join();
    }
  }

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static ObservedStore store;

  private final Script script = new Script();

  @BeforeAll
  static void start() {
    cluster = Cusinart.local(1);
    var real = (ShardedResultStore) cluster.service(ResultStore.class);
    store = new ObservedStore(real, new Semaphore(0), new CompletableFuture<>());
    var _ = worker().services().provide(ResultStore.class, store);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void provideScript() {
    var _ = worker().services().provide(Script.class, script);
    store.waiters().drainPermits();
  }

  private static Cusinart worker() {
    return cluster.nodes().getFirst();
  }

  private static Options once(String key) {
    return Options.DEFAULT.withDelivery(Delivery.effectivelyOnce(key));
  }

  private TaskHandle<String> startHolder(Cusinart from, String input, Options options)
      throws InterruptedException {
    TaskHandle<String> holder = from.engine().submit(new Step(), input, options);
    script.running.await();
    return holder;
  }

  private static List<TaskHandle<String>> startWaiters(String key, int count)
      throws InterruptedException {
    List<TaskHandle<String>> waiters =
        IntStream.range(0, count)
            .mapToObj(_ -> cluster.engine().submit(new Step(), "waiter", once(key)))
            .toList();
    store.waiters().acquire(count);
    return waiters;
  }

  @Test
  void tasksThatWaitForAQuorumLeaveTheThreadsToOthers() {
    List<TaskHandle<String>> keyed =
        IntStream.range(0, 100)
            .mapToObj(i -> cluster.engine().submit(new Step(), "keyed", once("outage" + i)))
            .toList();

    assertThat(cluster.engine().submit(new Step(), "plain").join()).isEqualTo("plain");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> store.quorum().getNumberOfDependents() == keyed.size());

    store.quorum().complete(null);
    assertThat(keyed).extracting(TaskHandle::join).containsOnly("keyed");
  }

  @Test
  void moreWaitersThanThreadsGetTheResultOfAHolderWithANestedTask() throws InterruptedException {
    var holder = startHolder(worker(), "hold, nest", once("full"));
    var waiters = startWaiters("full", 2 * Runtime.getRuntime().availableProcessors() + 1);

    script.proceed.countDown();

    assertThat(holder.join()).isEqualTo("nested");
    assertThat(waiters).extracting(TaskHandle::join).containsOnly("nested");
    assertThat(script.runs).containsExactly("hold, nest", "nested");
  }

  @Test
  void nestedTaskDoesNotWaitForTheKeyOfAnAncestor() {
    for (List<String> keys :
        List.of(List.of("parent", "parent"), List.of("ancestor", "", "other", "ancestor"))) {
      assertThat(cluster.engine().submit(new Nest(), keys).join()).isEqualTo("innermost");
    }
  }

  @Test
  void nestedTaskWaitsForTheKeyOfAnUnrelatedTask() throws InterruptedException {
    var holder = startHolder(worker(), "hold", once("unrelated"));
    var nested = cluster.engine().submit(new Nest(), List.of("outer", "unrelated"));
    store.waiters().acquire();

    script.proceed.countDown();

    assertThat(List.of(holder.join(), nested.join())).containsOnly("hold");
    assertThat(script.runs).containsExactly("hold");
  }

  @Test
  void oneWaiterRunsAfterTheHolderHasFailed() throws InterruptedException {
    var holder = startHolder(worker(), "hold, throw", once("failed"));
    var waiters = startWaiters("failed", 3);

    script.proceed.countDown();

    assertThatThrownBy(holder::join).hasMessageContaining("thrown");
    assertThat(waiters).extracting(TaskHandle::join).containsOnly("waiter");
    assertThat(script.runs).containsExactly("hold, throw", "waiter");
  }

  @Test
  void waiterRunsAfterTheHolderWasCancelled() throws InterruptedException {
    var holder = startHolder(worker(), "hold", once("cancelled"));
    var waiter = startWaiters("cancelled", 1).getFirst();

    holder.cancel();

    assertThat(waiter.join()).isEqualTo("waiter");
  }

  @Test
  void waiterEndsAtItsOwnDeadlineAndLeavesTheClaimAlone() throws InterruptedException {
    var holder = startHolder(worker(), "hold", once("late"));
    Options impatient = once("late").withTimeout(Duration.ofMillis(300));

    var outcome = Stages.join(cluster.engine().submit(new Step(), "late", impatient).outcome());
    store.waiters().drainPermits();
    var waiter = startWaiters("late", 1).getFirst();
    script.proceed.countDown();

    assertThat(outcome).isNotInstanceOf(Outcome.Completed.class);
    assertThat(List.of(holder.join(), waiter.join())).containsOnly("hold");
    assertThat(script.runs).containsExactly("hold");
  }

  @Test
  void claimOfANodeThatIsNoMemberIsReplaced() {
    var departed = new Claimant(worker().self().incarnation() + 1, "t-1-1", 1, 0);
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(
            () -> departed.equals(Stages.join(store.claim("gone", departed, null, DAY)).holder()));

    assertThat(cluster.engine().submit(new Step(), "next", once("gone")).join()).isEqualTo("next");
  }
}

package io.cusinart.kvs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store on replicated shards, in a simulated cluster of three nodes that are killed. */
@Tag("slow")
@Tag("pure")
final class StoreFaultsTest {

  private static final Bytes KEY = Bytes.of("key");
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** A cluster with a store. */
  private static final class Store {

    final SimulatedCluster cluster;
    private final Map<SimulatedNode, StoreClient> clients = new HashMap<>();

    Store(long seed) {
      cluster = new SimulatedCluster(3, seed);
      cluster.nodes().forEach(this::open);
    }

    void open(SimulatedNode node) {
      var settings = ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3)).withTimeout(PATIENCE);
      var shards = RaftShards.open(node.services(), "kvs", settings, StoreStateMachine::new);
      clients.put(
          node,
          new StoreClient(shards, StoreBatch.Limits.NONE, node.services().scheduler(), PATIENCE));
    }

    void restart(SimulatedNode node) {
      var _ = node.start();
      open(node);
    }

    CompletionStage<OperationResult> send(int node, Operation.OnKey operation) {
      return clientOf(node).send(clientOf(node).shardOf(operation.key()), operation);
    }

    StoreClient clientOf(int node) {
      return Objects.requireNonNull(clients.get(cluster.node(node)), "client");
    }

    OperationResult call(int node, Operation.OnKey operation) {
      return cluster.await(send(node, operation));
    }
  }

  private static Operation.Put put(Duration timeToLive) {
    return new Operation.Put(
        KEY, Bytes.of("value"), Condition.NONE, Lifetime.ofMillis(timeToLive.toMillis()), false);
  }

  /** Fails if a new leader counts from the beginning, or not at all. */
  @Test
  void timeToLiveGoesOnWhenEachNodeIsKilledInTurn() {
    var store = new Store(1);
    assertThat(store.call(1, put(Duration.ofSeconds(60))).done()).isTrue();
    for (int i = 1; i <= 3; i++) {
      SimulatedNode node = store.cluster.node(i);
      store.cluster.advance(Duration.ofSeconds(10));
      node.kill();
      assertThat(store.call(i % 3 + 1, new Operation.Get(KEY, true)).done()).isTrue();
      store.restart(node);
    }
    store.cluster.advance(Duration.ofSeconds(10));
    long remaining = store.call(1, new Operation.Get(KEY, true)).remainingMillis();
    assertThat(remaining).isBetween(20_000L - 1_000, 20_000L + 3 * 5_000);

    store.cluster.advance(Duration.ofMillis(remaining));

    assertThat(store.call(1, new Operation.Get(KEY, true)).status())
        .isEqualTo(OperationResult.Status.ABSENT);
  }

  /** Fails if a write waits for the disk of its leader, or a slow disk causes elections. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void writesDoNotWaitForTheSlowDiskOfOneNode(int slow) {
    var store = new Store(slow);
    assertThat(store.call(1, new Operation.Increment(KEY, 0)).done()).isTrue();
    store.cluster.advance(Duration.ofSeconds(10));
    store.cluster.node(slow).files().setSyncTime(Duration.ofSeconds(4), Duration.ofSeconds(8));

    for (long sum = 1; sum <= 60; sum++) {
      var result = store.send(slow % 3 + 1, new Operation.Increment(KEY, 1));
      store.cluster.advance(Duration.ofSeconds(1));
      assertThat(result.thenApply(OperationResult::number)).isCompletedWithValue(sum);
    }
  }

  @Test
  void transactionIsWholeOrAbsentAfterAllNodesWereKilledDuringIt() {
    var store = new Store(1);
    var increases = new HashSet<Long>();
    long before = readEqualCounters(store);
    for (int micros = 0; micros < 6_000; micros += 250) {
      var reply = incrementCounters(store, 1).toCompletableFuture();
      store.cluster.advance(Duration.ofNanos(micros * 1_000L));
      boolean confirmed = reply.isDone();
      store.cluster.nodes().forEach(SimulatedNode::kill);
      store.cluster.nodes().forEach(store::restart);

      long after = readEqualCounters(store);
      assertThat(after - before)
          .as("killed after %d µs", micros)
          .isBetween(confirmed ? 1L : 0L, 1L);
      increases.add(after - before);
      before = after;
    }
    assertThat(increases).as("kills before and after the commit").hasSize(2);
  }

  private static CompletionStage<BatchReply> incrementCounters(Store store, long by) {
    List<Operation> operations =
        IntStream.range(0, 50)
            .<Operation>mapToObj(i -> new Operation.Increment(Bytes.of("{key}" + i), by))
            .toList();
    StoreClient client = store.clientOf(1);
    return client.send(
        client.shardOf(KEY), new StoreBatch(operations, List.of(), true, client.limits()));
  }

  private static long readEqualCounters(Store store) {
    store.cluster.advance(Duration.ofSeconds(5));
    List<OperationResult> results = store.cluster.await(incrementCounters(store, 0)).results();
    long first = results.getFirst().number();
    assertThat(results).extracting(OperationResult::number).hasSize(50).containsOnly(first);
    return first;
  }

  @Test
  void confirmedIncrementsCountOnceThroughKillsAndRestarts() {
    for (long seed = 1; seed <= 10; seed++) {
      var store = new Store(seed);
      assertThat(store.call(1, put(Duration.ofDays(1))).done()).isTrue();
      incrementThroughFaults(store, seed);
    }
  }

  private static void incrementThroughFaults(Store store, long seed) {
    int confirmed = 0;
    int unclear = 0;
    Bytes counter = Bytes.of("counter");
    for (int i = 0; i < 60; i++) {
      int number = store.cluster.random().nextInt(3);
      SimulatedNode victim = store.cluster.node(number + 1);
      int caller = (number + 1) % 3 + 1;
      CompletionStage<OperationResult> sum =
          store.send(caller, new Operation.Increment(counter, 1));
      boolean killed = i % 6 == 0;
      if (killed) {
        store.cluster.advance(Duration.ofMillis(store.cluster.random().nextInt(5)));
        victim.kill();
      }
      try {
        assertThat(store.cluster.await(sum).done()).isTrue();
        confirmed++;
      } catch (RuntimeException failed) {
        unclear += StoreClient.causeOf(failed) instanceof RuntimeFailure.Indeterminate ? 1 : 0;
      }
      if (killed) {
        store.restart(victim);
        store.cluster.advance(Duration.ofSeconds(3));
      }
    }
    for (int node : List.of(1, 2, 3)) {
      OperationResult value = store.call(node, new Operation.Increment(counter, 0));
      assertThat(value.number())
          .as("counter with seed %d", seed)
          .isBetween((long) confirmed, (long) confirmed + unclear);
    }
    assertThat(confirmed).isGreaterThan(50);
  }
}

package io.cusinart.sharding.internal.results;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.results.Claimant;
import io.cusinart.core.internal.results.ResultClaims;
import io.cusinart.core.internal.results.ResultCommands;
import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guarantees of {@link ResultStore}, on simulated nodes. */
@Tag("pure")
final class ShardedResultStoreTest {

  private static final Duration DAY = Duration.ofDays(1);
  private static final ResultSettings SETTINGS = new ResultSettings(DAY, 1_000, 80_000);
  private static final Claimant FIRST = new Claimant(1, "t", 1, 0);
  private static final Claimant SECOND = new Claimant(2, "u", 1, 0);

  private static ResultStore open(KernelServices node) {
    return ShardedResultStore.open(node, () -> SETTINGS);
  }

  private static List<ResultStore> openAll(SimulatedCluster cluster) {
    var stores = new ArrayList<ResultStore>();
    cluster.nodes().forEach(each -> stores.add(open(each.services())));
    cluster.advance(Duration.ofSeconds(5));
    return stores;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("slow")
  void eachKeyHasOneWinnerThroughFaultsAndARestartOfAllNodes(long seed) {
    var cluster = new SimulatedCluster(3, seed);
    List<ResultStore> stores = openAll(cluster);
    var seen = new TreeMap<String, Set<String>>();
    for (int round = 0; round < 60; round++) {
      String key = "key-" + round / 2;
      for (int i = 0; i < 3; i++) {
        var _ =
            stores
                .get(i)
                .putIfAbsent(key, (round + " of " + i).getBytes(UTF_8), DAY)
                .thenAccept(winner ->
                    seen.computeIfAbsent(key, _ -> new TreeSet<>()).add(new String(winner, UTF_8)));
      }
      cluster.advance(Duration.ofMillis(cluster.random().nextInt(20)));
      int victim = cluster.random().nextInt(3);
      switch (cluster.random().nextInt(8)) {
        case 0 -> restart(cluster, stores, victim);
        case 1 -> cluster.isolate(cluster.node(victim + 1));
        default -> cluster.joinAll();
      }
      cluster.advance(Duration.ofMillis(cluster.random().nextInt(1_500)));
    }
    cluster.joinAll();
    cluster.advance(Duration.ofSeconds(15));
    cluster.nodes().forEach(SimulatedNode::kill);
    cluster.nodes().forEach(each -> stores.set(cluster.nodes().indexOf(each), open(each.start())));
    cluster.advance(Duration.ofSeconds(10));

    assertThat(seen).hasSizeGreaterThan(20);
    seen.forEach((key, results) ->
        assertThat(results)
            .as(key)
            .containsExactly(
                new String(cluster.await(stores.getFirst().find(key)).orElseThrow(), UTF_8)));
  }

  private static void restart(SimulatedCluster cluster, List<ResultStore> stores, int index) {
    cluster.node(index + 1).kill();
    stores.set(index, open(cluster.node(index + 1).start()));
  }

  @Test
  void storeIsStartingUntilItsSlowestWorkerHasOpenedItUnlessOneIsMissing() {
    var cluster = new SimulatedCluster(3, 1);
    var store = (ResultClaims) open(cluster.node(1).services());
    var _ = open(cluster.node(2).services());

    assertThatThrownBy(() -> cluster.await(store.claim("a", FIRST, null, DAY)))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
    assertThat(store.isStarting("a")).isTrue();
    cluster.node(3).kill();
    cluster.advance(Duration.ofSeconds(30));
    assertThat(store.isStarting("a")).isFalse();

    var _ = open(cluster.node(3).start());
    assertThat(cluster.await(store.claim("a", FIRST, null, DAY)).holder()).isEqualTo(FIRST);
    assertThat(store.isStarting("a")).isFalse();
  }

  @Test
  void storeThatWasCreatedOnRequestServesWithoutOneOfItsWorkers() {
    var cluster = new SimulatedCluster(3, 1);
    KernelServices first = cluster.node(1).services();
    ResultStore store = open(first);
    var _ = first.provide(ResultStore.class, store);
    ResultCommands.register(first);
    var _ = open(cluster.node(2).services());

    var created = cluster.node(1).command(ResultCommands.SERVICE, ResultCommands.CREATE, "{}");
    cluster.advance(Duration.ofSeconds(15));
    var _ = open(cluster.node(3).services());
    assertThat(cluster.await(created)).isEqualTo("true");
    cluster.node(3).kill();

    assertThat(cluster.await(store.putIfAbsent("a", new byte[1], DAY))).hasSize(1);
  }

  @Test
  void nodeWithoutAQuorumDoesNotGuess() {
    var cluster = new SimulatedCluster(3, 1);
    ResultStore store = openAll(cluster).getFirst();
    var _ = cluster.await(store.putIfAbsent("a", new byte[1], DAY));
    cluster.isolate(cluster.node(1));

    assertThatThrownBy(() -> cluster.await(store.find("a")))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
  }

  @Test
  void resultExpiresWithoutFurtherCommands() {
    var cluster = new SimulatedCluster(1, 1);
    ResultStore store = openAll(cluster).getFirst();
    var _ = cluster.await(store.putIfAbsent("a", new byte[1], Duration.ofSeconds(30)));

    cluster.advance(Duration.ofSeconds(29));
    assertThat(cluster.await(store.find("a"))).isPresent();
    cluster.advance(Duration.ofSeconds(2));
    assertThat(cluster.await(store.find("a"))).isEmpty();
  }

  @Test
  void callBeyondALimitNamesIt() {
    var cluster = new SimulatedCluster(1, 1);
    ResultStore store = openAll(cluster).getFirst();

    assertThatThrownBy(() -> cluster.await(store.putIfAbsent("a", new byte[1_001], DAY)))
        .hasMessageContaining("1001 bytes, more than cusinart.results.max-result 1000");
    assertThatThrownBy(() -> cluster.await(store.find("\uD83D"))).hasMessageContaining("surrogate");
    assertThatThrownBy(() -> cluster.await(store.putIfAbsent("a", new byte[1], Duration.ZERO)))
        .hasMessageContaining("time to live");
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 80; i++) {
                var _ = cluster.await(store.putIfAbsent("key-" + i, new byte[1_000], DAY));
              }
            })
        .hasCauseInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("cusinart.results.max-memory");
  }

  private static @Nullable Claimant claim(
      SimulatedCluster cluster, ResultStore store, Claimant claimant) {
    return cluster.await(((ResultClaims) store).claim("a", claimant, null, DAY)).holder();
  }

  @Test
  void claimOutlastsItsLeaderAndItsReleaseOutlastsAPartition() {
    var cluster = new SimulatedCluster(3, 1);
    List<ResultStore> stores = openAll(cluster);
    assertThat(claim(cluster, stores.getFirst(), FIRST)).isEqualTo(FIRST);
    for (int i = 0; i < 3; i++) {
      restart(cluster, stores, i);
      cluster.advance(Duration.ofSeconds(10));
    }
    assertThat(claim(cluster, stores.getLast(), SECOND)).isEqualTo(FIRST);

    cluster.isolate(cluster.node(1));
    ((ResultClaims) stores.getFirst()).release("a", FIRST, DAY);
    cluster.advance(Duration.ofSeconds(40));
    cluster.joinAll();
    cluster.advance(Duration.ofSeconds(20));

    assertThat(claim(cluster, stores.getLast(), SECOND)).isEqualTo(SECOND);
  }

  @Test
  void namesAreAcceptedOnlyWhenTheLastWorkerWasUpgraded() {
    var cluster = new SimulatedCluster(3, 1);
    var store = (ResultClaims) open(cluster.node(1).services());
    var _ = open(cluster.node(2).services());
    var _ =
        RaftShards.openNamed(
            cluster.node(3).services(), "results", ShardedResultStore.LAYOUT, ResultTable::new, 2);
    assertThat(cluster.await(store.acceptsNames())).isFalse();

    cluster.node(3).kill();
    cluster.advance(Duration.ofSeconds(10));
    assertThat(cluster.await(store.acceptsNames())).isFalse();

    var _ = open(cluster.node(3).start());
    cluster.advance(Duration.ofSeconds(10));
    assertThat(cluster.await(store.acceptsNames())).isTrue();
  }

  @Test
  void storeAtVersionZeroTakesClaimsAndDeletionsAlthoughANodeNeverReturns() {
    var cluster = new SimulatedCluster(3, 1);
    for (SimulatedNode each : cluster.nodes()) {
      var _ =
          RaftShards.openNamed(
              each.services(), "results", ShardedResultStore.LAYOUT, ResultTable::new, 0);
    }
    cluster.advance(Duration.ofSeconds(5));
    cluster.nodes().forEach(SimulatedNode::kill);
    ResultStore other = open(cluster.node(2).start());
    ResultStore store = open(cluster.node(1).start());

    assertThat(claim(cluster, store, FIRST)).isEqualTo(FIRST);
    assertThat(claim(cluster, other, SECOND)).isEqualTo(FIRST);
    for (int i = 0; i < 40; i++) {
      var _ = cluster.await(store.putIfAbsent(i % 2 + "/" + i, new byte[1], DAY));
    }
    assertThat(cluster.await(store.deleteByPrefix("0/"))).isEqualTo(20);
    assertThat(cluster.await(other.find("0/0"))).isEmpty();
    assertThat(cluster.await(other.deleteByPrefix(""))).isEqualTo(20);
  }
}

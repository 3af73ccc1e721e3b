package io.cusinart.kvs.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.replication.ShardStatus;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A store of four processes whose shards move, since dead nodes are replaced after 2 s. */
@Tag("long")
@Timeout(1_800)
final class KvsMovesIT {
  /** Each round has two rebalances: away from a dead node, and back. */
  private static final int ROUNDS = Integer.getInteger("kvs.rounds", 10);

  private static final int KEYS = 1_000;

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      InspectedKvs.cluster(4).withJvmArgs("-Dkvs.replace.seconds=2");

  @Test
  void movesThatKillsInterruptLoseNothingAndEndWithThreeEqualReplicas() {
    try (KvsClient client = InspectedKvs.connect(CLUSTER)) {
      IntStream.range(0, KEYS)
          .mapToObj(i -> client.put(Bytes.of("kept" + i), Bytes.of("x".repeat(1_000))))
          .toList()
          .forEach(each -> each.toCompletableFuture().join());
      for (int round = 0; round < ROUNDS; round++) {
        try (var workload = new RegisterWorkload(CLUSTER)) {
          moveAwayAndBack(workload, client, round % 2 == 0);
        }
        InspectedKvs.awaitThreeEqualReplicas(CLUSTER, client);
        awaitDeletionOfOldReplicas();
      }
      assertScanIsComplete(client);
    }
  }

  private static void moveAwayAndBack(
      RegisterWorkload workload, KvsClient client, boolean killTarget) {
    var others = new ArrayList<>(CLUSTER.workers());
    Collections.shuffle(others, CLUSTER.random());
    String dead = others.removeFirst();
    Map<String, Long> before =
        others.stream().collect(Collectors.toMap(each -> each, KvsMovesIT::openedReplicas));
    workload.crash(dead);
    String target =
        InspectedKvs.patiently()
            .pollInterval(Duration.ofMillis(10))
            .until(
                () ->
                    others.stream()
                        .filter(each -> openedReplicas(each) > before.getOrDefault(each, 0L))
                        .findFirst(),
                Optional::isPresent)
            .orElseThrow();
    others.remove(target);
    String second = killTarget ? target : others.getFirst();
    workload.crash(second);
    for (String each : List.of(second, dead)) {
      CLUSTER.restart(each);
      workload.findPort(each);
      assertScanIsComplete(client);
    }
    CLUSTER.awaitMembers(4);
    workload.awaitProgress(CLUSTER.workers());
  }

  /** A worker that still has its old replica reuses it in the next move, and opens none. */
  private static void awaitDeletionOfOldReplicas() {
    InspectedKvs.patiently()
        .untilAsserted(() ->
            assertThat(CLUSTER.workers().stream().mapToLong(KvsMovesIT::heldReplicas).sum())
                .isEqualTo(3L * HashSpace.DEFAULT_SHARDS));
  }

  private static long heldReplicas(String worker) {
    String address = InspectedKvs.addressesOf(CLUSTER, worker).node();
    try (var node = OperatorClient.of(address, NodeSettings.defaults())) {
      String reply = node.query("shards", "list", "{}", Duration.ofSeconds(10));
      return CommandJson.readReply(reply, ShardStatus.Listing.class).shards().stream()
          .filter(shard -> shard.last().index() > 0)
          .count();
    }
  }

  private static long openedReplicas(String worker) {
    return CLUSTER.printed(worker).stream().filter(InspectedKvs.NEW_REPLICA::equals).count();
  }

  private static void assertScanIsComplete(KvsClient client) {
    List<Bytes> keys =
        InspectedKvs.patiently().until(() -> client.blocking().scan("kept*").toList(), _ -> true);
    assertThat(keys).hasSize(KEYS).doesNotHaveDuplicates();
  }
}

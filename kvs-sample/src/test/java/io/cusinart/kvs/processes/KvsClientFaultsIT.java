package io.cusinart.kvs.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsValue;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A Java client outside the three processes of a store, while they fail. */
@Tag("long")
@Timeout(600)
final class KvsClientFaultsIT {
  @RegisterExtension static final ProcessClusterExtension CLUSTER = InspectedKvs.cluster(3);

  private static void forEachKey(String prefix, Function<Bytes, CompletionStage<?>> call) {
    IntStream.range(0, 1_000)
        .mapToObj(i -> call.apply(Bytes.of(prefix + i)))
        .toList()
        .forEach(each -> each.toCompletableFuture().join());
  }

  @Test
  void keysDeletedWhileAReplicaWasDeadStayDeletedAfterCompaction() {
    try (KvsClient client = InspectedKvs.connect(CLUSTER);
        var counters = new RecordedCounters(client)) {
      forEachKey("gone", counters::increment);
      InspectedKvs.awaitThreeEqualReplicas(CLUSTER, client);
      CLUSTER.crash("worker-3");
      forEachKey("gone", counters::delete);
      for (int i = 0; i < 100; i++) {
        forEachKey("filler", key -> client.put(key, key));
      }
      CLUSTER.restart("worker-3");

      InspectedKvs.awaitThreeEqualReplicas(CLUSTER, client);
      assertThat(client.blocking().scan("gone*")).isEmpty();
      forEachKey("gone", counters::get);
    }
  }

  @Test
  void everyKeyIsReadAndWrittenWithoutEachOfItsReplicas() {
    try (KvsClient client = InspectedKvs.connect(CLUSTER);
        var counters = new RecordedCounters(client)) {
      forEachKey("copied", counters::increment);
      for (String worker : CLUSTER.workers()) {
        CLUSTER.crash(worker);
        forEachKey("copied", counters::get);
        forEachKey("copied", counters::increment);
        CLUSTER.restart(worker);
        InspectedKvs.awaitThreeEqualReplicas(CLUSTER, client);
      }
      forEachKey("copied", counters::get);
    }
  }

  @Test
  void watchHearsEveryIncrementOnceWhileEachNodeIsKilled() {
    var heard = new CopyOnWriteArrayList<Long>();
    Bytes key = Bytes.of("watched");
    try (KvsClient client = InspectedKvs.connect(CLUSTER);
        var _ =
            client.watch(
                key, value -> heard.add(Long.parseLong(value.map(KvsValue::text).orElse("0"))))) {
      CLUSTER.await("the watch has begun", () -> !heard.isEmpty());
      for (String worker : CLUSTER.workers()) {
        var sums =
            IntStream.range(0, 20)
                .mapToObj(_ -> client.increment(key, 1).toCompletableFuture())
                .toList();
        CLUSTER.crash(worker);
        CLUSTER.await("the watch has all", () -> heard.contains(sums.getLast().join()));
        CLUSTER.restart(worker);
        InspectedKvs.awaitThreeEqualReplicas(CLUSTER, client);
      }
      assertThat(heard).isEqualTo(LongStream.rangeClosed(0, 60).boxed().toList());
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void incrementWhoseRepliesAreLostCountsOnceAndMayEndAsIndeterminate() {
    Bytes key = Bytes.of("counter0");
    try (KvsClient client = InspectedKvs.connect(CLUSTER);
        var counters = new RecordedCounters(client)) {
      InspectedKvs.awaitThreeEqualReplicas(CLUSTER, client);
      forEachKey("counter", counters::increment);

      dropReplies();
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS).execute(CLUSTER::heal);
      forEachKey("counter", counters::increment);
      forEachKey("counter", counters::get);

      dropReplies();
      assertThatThrownBy(() -> counters.increment(key).join())
          .hasCauseInstanceOf(RuntimeFailure.Indeterminate.class);
      CLUSTER.heal();
      assertThat(InspectedKvs.patiently().until(() -> counters.get(key).join(), _ -> true))
          .isEqualTo("3");
    }
  }

  private static void dropReplies() {
    CLUSTER.workers().forEach(each -> CLUSTER.cutOneWay(each, ProcessClusterExtension.CLIENT));
  }
}

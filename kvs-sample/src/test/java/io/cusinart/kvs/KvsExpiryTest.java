package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.KernelServices;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.OperationResult;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.StoreClient;
import io.cusinart.kvs.store.StoreStateMachine;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.client.ClusterWallClock;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Expiry across downtime, backups and wrong clocks, in a simulated cluster of three nodes. */
final class KvsExpiryTest {

  private static final Bytes TOKEN = Bytes.of("token");
  private static final Bytes SESSION = Bytes.of("session");
  private static final Bytes VALUE = Bytes.of("value");
  private static final Duration HOUR = Duration.ofHours(1);

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private KvsClient client = openAll();

  private KvsClient openAll() {
    return cluster.nodes().stream().map(each -> open(each.services())).toList().getFirst();
  }

  private static KvsClient open(KernelServices node) {
    return open(node, StoreStateMachine.VERSION);
  }

  private static KvsClient open(KernelServices node, int version) {
    var settings = ShardSettings.DEFAULT.withSpace(new HashSpace(1, 3));
    var clock = new ClusterWallClock(node);
    var shards =
        RaftShards.open(node, "kvs", settings, () -> new StoreStateMachine(clock), version);
    return new KvsClient(
        new StoreClient(shards, StoreBatch.Limits.NONE, node.scheduler(), Duration.ofSeconds(20)),
        100);
  }

  private void stopAllFor(Duration downtime) {
    cluster.nodes().forEach(SimulatedNode::kill);
    cluster.advance(downtime);
    cluster.nodes().forEach(SimulatedNode::start);
    client = openAll();
  }

  /** Sets a key with an absolute expiry, which it returns. */
  private long putUntil(Bytes key, Duration fromNow) {
    long instant = client.store().scheduler().currentTimeMillis() + fromNow.toMillis();
    cluster.await(client.put(key, VALUE, Condition.NONE, Lifetime.until(instant)));
    return instant;
  }

  private OperationResult read(Bytes key) {
    return cluster.await(client.run(new Operation.Get(key, true)));
  }

  @Test
  void storeAtVersionZeroKeepsAbsoluteExpiryAlthoughANodeNeverReturns() {
    var old = new SimulatedCluster(3, 1);
    KvsClient before =
        old.nodes().stream().map(each -> open(each.services(), 0)).toList().getFirst();
    old.await(before.put(SESSION, VALUE, Condition.NONE, Lifetime.UNLIMITED));
    old.nodes().forEach(SimulatedNode::kill);
    var _ = open(old.node(2).start());
    KvsClient after = open(old.node(1).start());

    long instant = after.store().scheduler().currentTimeMillis() + HOUR.toMillis();
    old.await(after.put(TOKEN, VALUE, Condition.NONE, Lifetime.until(instant)));

    assertThat(old.await(after.get(SESSION))).isPresent();
    assertThat(old.await(after.run(new Operation.Get(TOKEN, true))).expiresAtMillis())
        .isEqualTo(instant);
  }

  @Test
  void absoluteExpiryHoldsForTheFirstCommandAfterDowntime() {
    putUntil(TOKEN, HOUR);
    long later = putUntil(SESSION, HOUR.multipliedBy(3));

    stopAllFor(HOUR.multipliedBy(2));
    assertThat(cluster.await(client.expire(TOKEN, HOUR))).isFalse();
    assertThat(read(SESSION).expiresAtMillis()).isEqualTo(later);

    stopAllFor(HOUR);
    assertThat(read(SESSION).done()).isFalse();
  }

  @Test
  void restoreKeepsExpiryTimesAndSkipsExpiredKeys() {
    long later = putUntil(TOKEN, HOUR.multipliedBy(3));
    cluster.await(client.put(SESSION, Bytes.of(new byte[600_000]), HOUR));
    var pieces = new ArrayList<Bytes>();
    String cursor = "";
    do {
      KvsBackup.Piece piece = cluster.await(new KvsBackup(client).next(cursor));
      pieces.add(piece.data());
      cursor = piece.cursor();
    } while (!cursor.isEmpty());
    cluster.await(client.clear());
    cluster.await(client.put(SESSION, VALUE));
    stopAllFor(HOUR.multipliedBy(2));

    pieces.forEach(each -> cluster.await(new KvsBackup(client).restore(each)));

    assertThat(read(TOKEN).expiresAtMillis()).isEqualTo(later);
    assertThat(read(SESSION).value()).isEqualTo(VALUE);
  }

  @Test
  void oneWrongClockExpiresNothing() {
    putUntil(TOKEN, HOUR);
    for (SimulatedNode each : cluster.nodes()) {
      each.setClockAhead(Duration.ofDays(1));
      cluster.advance(Duration.ofSeconds(2));
      assertThat(read(TOKEN).done()).isTrue();
      each.setClockAhead(Duration.ZERO);
    }
  }

  @Test
  void clockStepsNeitherShortenADurationNorReviveAnExpiredKey() {
    putUntil(TOKEN, HOUR);
    cluster.await(client.put(SESSION, VALUE, HOUR));
    for (Duration step : List.of(Duration.ofDays(1), Duration.ZERO)) {
      cluster.nodes().forEach(each -> each.setClockAhead(step));
      assertThat(read(TOKEN).done()).isFalse();
      assertThat(read(SESSION).done()).isTrue();
    }
  }
}

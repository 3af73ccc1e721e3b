package io.cusinart.sharding.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.LogRecorder;
import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The code of the guide to replicated state machines; its regions stand there word for word. */
final class StateMachineGuideTest {

  /** Sells the seats of concerts. A command is the name of a concert, its reply the seat. */
  static final class Tickets implements ReplicatedStateMachine {

    private final Map<String, Integer> sold = new TreeMap<>();

    @Override
    public byte[] apply(byte[] command, long timeMillis) {
      return text(sold.merge(new String(command, StandardCharsets.UTF_8), 1, Integer::sum));
    }

    @Override
    public byte[] query(byte[] query, long timeMillis) {
      return text(sold.getOrDefault(new String(query, StandardCharsets.UTF_8), 0));
    }

    @Override
    public Snapshot snapshot() {
      var copy = new TreeMap<>(sold);
      return target -> {
        var output = new DataOutputStream(target);
        output.writeInt(copy.size());
        for (var each : copy.entrySet()) {
          output.writeUTF(each.getKey());
          output.writeInt(each.getValue());
        }
        output.flush();
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      var input = new DataInputStream(snapshot);
      sold.clear();
      for (int i = input.readInt(); i > 0; i--) {
        sold.put(input.readUTF(), input.readInt());
      }
    }

    private static byte[] text(int number) {
      return Integer.toString(number).getBytes(StandardCharsets.UTF_8);
    }
  }

  private static ReplicatedShards open(KernelServices node) {
    // tag::open
    ReplicatedShards shards = RaftShards.open(node, "tickets", ShardSettings.DEFAULT, Tickets::new);
    // end::open
    return shards;
  }

  private static CompletionStage<byte[]> sell(ReplicatedShards shards) {
    // tag::execute
    byte[] concert = "jazz".getBytes(StandardCharsets.UTF_8);
    CompletionStage<byte[]> seat = shards.execute(shards.shardOf(concert), concert);
    // end::execute
    return seat;
  }

  // tag::test
  @Test
  void noSeatIsSoldTwiceWhenNodesDie() {
    for (long seed = 1; seed <= 10; seed++) {
      var cluster = new SimulatedCluster(3, seed);
      ReplicatedShards first = open(cluster.node(1).services());
      ReplicatedShards second = open(cluster.node(2).services());
      open(cluster.node(3).services());

      assertThat(cluster.await(sell(first))).asString().isEqualTo("1");
      cluster.node(1).kill();
      assertThat(cluster.await(sell(second))).asString().isEqualTo("2");

      ReplicatedShards again = open(cluster.node(1).start());
      cluster.node(3).kill();
      assertThat(cluster.await(sell(again))).asString().isEqualTo("3");
    }
  }

  // end::test

  @Test
  void snapshotHasTheWholeState() throws IOException {
    var cluster = new SimulatedCluster(1, 1);
    var settings = ShardSettings.DEFAULT.withSpace(new HashSpace(1, 1)).withSnapshotBytes(1_024);
    var shards = RaftShards.open(cluster.node(1).services(), "tickets", settings, Tickets::new);
    for (int i = 1; i <= 200; i++) {
      assertThat(cluster.await(sell(shards))).asString().isEqualTo("" + i);
    }
    cluster.advance(Duration.ofSeconds(1));
    cluster.node(1).kill();

    var again = RaftShards.open(cluster.node(1).start(), "tickets", settings, Tickets::new);
    assertThat(cluster.await(sell(again))).asString().isEqualTo("201");
  }

  @RegisterExtension
  final LogRecorder log = new LogRecorder("io.cusinart.sharding.replication.MachineSupplier");

  @Test
  void supplierThatReturnsOneStateMachineGetsOneWarning() {
    var cluster = new SimulatedCluster(1, 1);
    KernelServices node = cluster.node(1).services();
    var only = new Tickets();

    cluster.await(sell(open(node)));
    cluster.await(sell(RaftShards.open(node, "shared", ShardSettings.DEFAULT, () -> only)));

    assertThat(log.lines()).singleElement().asString().contains("[shared] share one state machine");
  }
}

package io.cusinart.benchmarks.raft;

import com.typesafe.config.ConfigFactory;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.RaftPeer;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The replicated state machines of this project, with sessions and all else as programs get them.
 */
public final class CusinartRaft implements RaftPeer {

  @Override
  public Replica start(MemberAddress address, boolean batching) {
    Cusinart node = startNode(address);
    RaftShards shards =
        open(node, ShardSettings.DEFAULT.withSpace(new HashSpace(1, 3)).withBatching(batching));
    return new Replica() {
      @Override
      public boolean leads() {
        return shards.ownerOf("").equals(Optional.of(node.self().id()));
      }

      @Override
      public CompletionStage<?> submit(byte[] command) {
        return shards.execute(0, command);
      }
    };
  }

  static Cusinart startNode(MemberAddress address) {
    var size = ConfigFactory.parseMap(Map.of("cusinart.cluster.size", address.members()));
    return Cusinart.start(
        NodeSettings.from(size.withFallback(ConfigFactory.load()))
            .withName(address.name())
            .withPort(address.port())
            .withSeeds(address.addresses())
            .withData(address.directory().toString()));
  }

  static RaftShards open(Cusinart node, ShardSettings settings) {
    return RaftShards.open(node.services(), "bench", settings, CommandCounter::new);
  }

  private static final class CommandCounter implements ReplicatedStateMachine {

    private long count;

    @Override
    public byte[] apply(byte[] command, long timeMillis) {
      count++;
      return query(command, timeMillis);
    }

    @Override
    public byte[] query(byte[] query, long timeMillis) {
      return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public Snapshot snapshot() {
      long copy = count;
      return target -> new DataOutputStream(target).writeLong(copy);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      count = new DataInputStream(snapshot).readLong();
    }
  }
}

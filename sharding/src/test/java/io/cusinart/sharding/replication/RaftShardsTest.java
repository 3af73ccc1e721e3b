package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.ShardSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests replicated shards on real nodes in this JVM. */
@Tag("cluster")
@Tag("slow")
final class RaftShardsTest {

  @Test
  void commandsSurviveARestartOfAllNodes(@TempDir Path data) {
    NodeSettings settings = NodeSettings.defaults().withData(data.toString());
    try (var cluster = LocalCluster.start(3, settings)) {
      List<RaftShards> shards = open(cluster);
      var replies = new ArrayList<CompletableFuture<byte[]>>();
      for (int i = 0; i < 300; i++) {
        byte[] key = Registers.bytes("key" + i);
        RaftShards node = shards.get(i % 3);
        replies.add(
            node.execute(node.shardOf(key), Registers.bytes("append key" + i + " " + i))
                .toCompletableFuture());
      }
      for (int i = 0; i < 300; i++) {
        assertThat(Registers.text(replies.get(i).join())).isEqualTo("" + i);
      }
      shards.forEach(ReplicatedShards::close);
    }
    try (var cluster = LocalCluster.start(3, settings)) {
      List<RaftShards> shards = open(cluster);
      for (int i = 0; i < 300; i++) {
        byte[] key = Registers.bytes("key" + i);
        RaftShards node = shards.get(i % 3);
        assertThat(node.query(node.shardOf(key), key).toCompletableFuture().join())
            .asString()
            .isEqualTo("" + i);
      }
      shards.forEach(ReplicatedShards::close);
    }
  }

  private static List<RaftShards> open(LocalCluster cluster) {
    return cluster.nodes().stream()
        .map(Cusinart::services)
        .map(node -> RaftShards.open(node, "test", ShardSettings.DEFAULT, Registers::new))
        .toList();
  }
}

package io.cusinart.cli.kvs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsServer;
import io.cusinart.kvs.KvsSettings;
import io.cusinart.kvs.store.BatchCodec;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.StoreStateMachine;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("slow")
final class KvsBackupFileTest {

  /**
   * Reloads its state in the middle of an export, which it then knows no more than a new leader
   * would.
   */
  private static final class InterruptedReplica implements ReplicatedStateMachine {
    private final StoreStateMachine store = new StoreStateMachine();
    private int exports;

    @Override
    public byte[] query(byte[] query, long timeMillis) {
      if (BatchCodec.decode(query).operations().getFirst() instanceof Operation.Export
          && ++exports == 2) {
        try {
          var bytes = new ByteArrayOutputStream();
          snapshot().writeTo(bytes);
          restore(new ByteArrayInputStream(bytes.toByteArray()));
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      }
      return store.query(query, timeMillis);
    }

    @Override
    public byte[] apply(byte[] command, long timeMillis) {
      return store.apply(command, timeMillis);
    }

    @Override
    public Snapshot snapshot() {
      return store.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      store.restore(snapshot);
    }
  }

  @Test
  void interruptedShardIsCopiedAgainAndAppearsOnce(@TempDir Path directory) {
    try (LocalCluster cluster = Cusinart.local(1);
        var operator =
            OperatorClient.of(
                cluster.nodes().getFirst().self().address(), NodeSettings.defaults())) {
      KernelServices node = cluster.nodes().getFirst().services();
      var settings = ShardSettings.DEFAULT.withSpace(new HashSpace(2, 1));
      var shards = RaftShards.open(node, "kvs", settings, InterruptedReplica::new);
      var map = KvsServer.start(node, shards, KvsSettings.defaults().withPort(0)).client().asMap();
      Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(map::isEmpty);
      for (int i = 0; i < 12; i++) {
        map.put("key" + i, "x".repeat(300_000));
      }

      KvsBackupFile.write(new KvsStore(operator), directory.resolve("interrupted"));
      KvsBackupFile.write(new KvsStore(operator), directory.resolve("undisturbed"));

      assertThat(directory.resolve("interrupted"))
          .hasSameBinaryContentAs(directory.resolve("undisturbed"));
    }
  }
}

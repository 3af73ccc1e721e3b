package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** {@code cusinart shards skip} against a node in this JVM. */
@Tag("cluster")
@ResourceLock(Resources.SYSTEM_PROPERTIES)
final class ReplicaRepairCommandTest extends CommandFixture {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final class Sum implements ReplicatedStateMachine {

    private long sum;

    @Override
    public byte[] apply(byte[] command, long timeMillis) {
      sum += Long.parseLong(new String(command, UTF_8));
      return query(command, timeMillis);
    }

    @Override
    public byte[] query(byte[] query, long timeMillis) {
      return Long.toString(sum).getBytes(UTF_8);
    }

    @Override
    public Snapshot snapshot() {
      byte[] copy = query(new byte[0], 0);
      return target -> target.write(copy);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      sum = Long.parseLong(new String(snapshot.readAllBytes(), UTF_8));
    }
  }

  @Test
  void commandIsShownAndSkippedOnlyIfConfirmed() {
    var settings = ShardSettings.DEFAULT.withSpace(new HashSpace(1, 1)).withTimeout(TIMEOUT);
    try (LocalCluster cluster = Cusinart.local(1)) {
      String at = "--at=" + cluster.nodes().getFirst().self().address();
      var shards =
          RaftShards.open(cluster.nodes().getFirst().services(), "sum", settings, Sum::new);
      assertThat(shards.execute(0, "5".getBytes(UTF_8))).succeedsWithin(TIMEOUT);
      var _ = shards.execute(0, "1,5".getBytes(UTF_8));

      Awaitility.await().atMost(TIMEOUT).until(() -> run("shards", "skip", at) == 1);
      assertThat(out).contains("NumberFormatException", "  command: 1,5\n", "Nothing was changed");
      assertThat(run("shards", "discard", "--yes", at)).isZero();
      assertThat(out).isEqualTo("nothing to discard\n");
      assertThat(run("shards", "skip", "--yes", at)).as(err).isZero();
      assertThat(shards.execute(0, "1".getBytes(UTF_8)))
          .succeedsWithin(TIMEOUT)
          .isEqualTo("6".getBytes(UTF_8));
    }
  }
}

package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the common version during a rolling upgrade. */
final class VersionGateTest {

  private final TranscriptCluster shard = new TranscriptCluster(4, 1, 2_000);

  private void restartWith(int version, int... nodes) {
    shard.version = version;
    for (int each : nodes) {
      shard.kill(each);
      shard.start(each);
    }
  }

  private boolean supportsOne(int node) {
    return shard.cluster.await(shard.on(node).supports(1));
  }

  @Test
  void versionRisesWithTheLastWorkerAndHoldsWhileOthersAreDown() {
    restartWith(1, 1, 2, 3);
    assertThat(supportsOne(1)).isFalse();
    restartWith(1, 4);
    assertThat(supportsOne(1)).isTrue();

    shard.cluster.addClient();
    shard.open(5);
    assertThat(supportsOne(5)).isTrue();
    shard.kill(2, 3, 4);
    restartWith(1, 1);
    assertThat(supportsOne(1)).isTrue();
  }

  @Test
  void replicaThatIsDownCountsAsOld() {
    int old = shard.leaderSeenBy(1);
    shard.kill(old);
    restartWith(1, IntStream.rangeClosed(1, 4).filter(each -> each != old).toArray());

    assertThat(supportsOne(old % 4 + 1)).isFalse();
  }

  @Test
  void downgradedWorkerGetsNoFurtherCommands() {
    restartWith(1, 1, 2, 3, 4);
    int old = shard.leaderSeenBy(1);
    restartWith(0, old);
    shard.write(old % 4 + 1, "new");

    assertThat(shard.stateOf(old)).isEmpty();
  }
}

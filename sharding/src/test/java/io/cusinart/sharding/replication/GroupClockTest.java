package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the time that queries see across elections and restarts. */
final class GroupClockTest {

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void timeNeverFallsAcrossAnElection(int seed) {
    var shard = new TranscriptCluster(3, seed, 2_000);
    shard.advance(30);
    int leader = shard.leaderSeenBy(1);
    shard.cluster.isolate(shard.node(leader % 3 + 1));
    shard.advance(10);
    long before = shard.readTime(leader);
    shard.cluster.nodes().forEach(shard.cluster::isolate);
    shard.advance(3);
    shard.cluster.joinAll();

    assertThat(shard.readTime(1)).isGreaterThanOrEqualTo(before);
  }

  @Test
  void idleTimeSurvivesARestart() {
    var shard = new TranscriptCluster(1, 1, 2_000);
    shard.advance(300);
    shard.kill(1);
    shard.start(1);

    assertThat(shard.readTime(1)).isGreaterThan(240_000);
  }
}

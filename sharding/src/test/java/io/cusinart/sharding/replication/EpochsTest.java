package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.sharding.internal.directory.Epochs;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests groups that meet after a recovery. */
final class EpochsTest {

  /** Recovers the shard on node 1, which takes a write and dies. All nodes are down afterwards. */
  private static TranscriptCluster afterFirstRecovery(int seed) {
    var shard = new TranscriptCluster(3, seed, 2_000);
    shard.write(1, "old,");
    shard.advance(1);
    shard.kill(2, 3);
    shard.advance(10);
    shard.command(1, "recover");
    shard.write(1, "first,");
    shard.kill(1);
    return shard;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void laterRecoveryContinuesAndTheEarlierKeepsItsData(int seed) {
    TranscriptCluster shard = afterFirstRecovery(seed);
    shard.start(2);
    shard.command(2, "recover");
    shard.add();
    shard.write(2, "second,");
    shard.start(1);

    assertThat(Stream.of(1, 2, 4).map(shard::read)).containsOnly("old,second,");
    assertThat(shard.node(1).healthIssues()).singleElement().asString().contains("shards discard");
    assertThatThrownBy(() -> shard.command(2, "discard"))
        .hasMessageContaining("nothing was changed");

    shard.command(1, "discard");
    shard.advance(10);
    assertThat(shard.stateOf(1)).isEqualTo("old,second,");
    assertThat(shard.node(1).healthIssues()).isEmpty();
  }

  @Test
  void recoveryWithAWrongClockCanBeRepeated() {
    TranscriptCluster shard = afterFirstRecovery(1);
    shard.node(2).setClockAhead(Duration.ofDays(-1));
    shard.start(2);
    shard.command(2, "recover");
    shard.write(2, "second,");
    shard.start(1);
    shard.kill(1, 2);
    shard.start(2);

    assertThatThrownBy(() -> shard.command(2, "discard")).hasMessageContaining("no leader");
    shard.command(2, "recover");
    assertThat(shard.read(2)).isEqualTo("old,second,");
  }

  @Test
  void originalGroupKeepsWritesFromAfterTheRecovery() {
    TranscriptCluster shard = afterFirstRecovery(1);
    shard.start(2, 3);
    shard.write(2, "later,");
    shard.kill(2, 3);
    shard.start(1, 2, 3);
    assertThat(shard.node(2).healthIssues()).singleElement().asString().contains("shards discard");

    shard.kill(1);
    shard.advance(10);
    shard.command(2, "recover");
    shard.start(1);
    shard.command(3, "discard");
    shard.advance(10);
    assertThat(Stream.of(1, 2, 3).map(shard::stateOf)).containsOnly("old,later,");
  }

  @Test
  void clientOfALostSessionIsNotMistakenForAnother() {
    var shard = new TranscriptCluster(3, 1, 2_000);
    shard.cluster.addClient();
    shard.open(4);
    shard.kill(2, 3);
    shard.advance(10);
    shard.command(1, "recover");
    shard.write(4, "lost,");
    shard.kill(1);
    shard.start(2);
    shard.command(2, "recover");
    shard.write(2, "a,");
    shard.write(2, "b,");
    shard.write(4, "c,");

    assertThat(shard.read(2)).isEqualTo("a,b,c,");
  }

  @Test
  void epochsOfEarlierReleasesAreComparedByTheirCount() {
    long first = 0x1_07L << 32;
    long rival = 0x1_09L << 32;
    long second = 0x2_01L << 32;

    assertThat(Epochs.replaces(first, 5, Long.MAX_VALUE)).isTrue();
    assertThat(Epochs.replaces(rival, first, 0)).isFalse();
    assertThat(Epochs.replaces(second, rival, 0)).isTrue();
    assertThat(Epochs.next(second, 1, 0))
        .isGreaterThan(second)
        .matches(next -> Epochs.replaces(next, second, 0));
  }
}

package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.replica.CompactionPolicy;
import io.cusinart.sharding.raft.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests snapshots and logs of a state that is much larger than {@code snapshotBytes}. */
final class LargeStateTest {

  private static final int KIB = 1_024;

  @Test
  void snapshotWritesGrowLinearly() {
    var shard = new TranscriptCluster(1, 1, 128 * KIB);
    shard.keepsPadding = true;
    shard.pad(1, 192, 64 * KIB);

    assertThat(shard.lastSnapshotBytes).isGreaterThan(4_096L * KIB);
    assertThat(shard.totalSnapshotBytes).isLessThan(2L * 192 * 64 * KIB);
  }

  @Test
  void entriesBeyondTheCacheAreReplicatedAndReplayed() {
    var shard = new TranscriptCluster(3, 1, KIB);
    shard.keepsPadding = true;
    shard.pad(1, 1, 512 * KIB);
    shard.advance(2);
    shard.kill(3);
    for (int i = 0; i < 10; i++) {
      shard.write(1, Integer.toString(i));
      shard.pad(1, 1, 40 * KIB);
    }
    shard.kill(1, 2);
    shard.start(1, 2, 3);

    assertThat(shard.lastSnapshotBytes).isEqualTo(512L * KIB);
    assertThat(Stream.of(1, 2, 3).map(shard::stateOf)).containsOnly("0123456789");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 30})
  void followerWithASlowRestoreNeedsOneSnapshot(int restoreSeconds) {
    var shard = new TranscriptCluster(3, 1, 16 * KIB);
    int leader = shard.leaderSeenBy(1);
    int slow = leader % 3 + 1;
    shard.kill(slow);
    shard.pad(leader, 60, KIB);
    var restores = new ArrayList<Integer>();
    shard.onRestore =
        node -> {
          restores.add(node);
          shard.node(node).pause();
          var _ =
              shard
                  .node(leader)
                  .services()
                  .scheduler()
                  .after(Duration.ofSeconds(restoreSeconds), shard.node(node)::resume);
        };
    shard.node(slow).start();
    shard.open(slow);
    shard.pad(leader, 500, KIB);
    shard.write(leader, "last");

    assertThat(restores).containsExactly(slow);
    assertThat(shard.stateOf(slow)).isEqualTo("last");
  }

  @Test
  void logForAFollowerIsLimited() {
    var policy = new CompactionPolicy(ShardSettings.DEFAULT, 1L << 32, false);
    var entry = new LogEntry(1, LogEntry.Kind.COMMANDS, new byte[KIB * KIB]);
    IntStream.range(0, 500).forEach(_ -> policy.onApplied(entry));
    assertThat(policy.isSnapshotDue(true, false)).isFalse();
    policy.onSnapshot(500, -1);
    assertThat(policy.cut(500, 7)).isEqualTo(7);

    IntStream.range(0, 100).forEach(_ -> policy.onApplied(entry));
    assertThat(policy.isSnapshotDue(true, false)).isTrue();
    assertThat(policy.cut(500, 7)).isEqualTo(500);
  }

  @Test
  void stateThatShrinksReplacesItsSnapshot() {
    var shard = new TranscriptCluster(1, 1, 128 * KIB);
    shard.keepsPadding = true;
    shard.pad(1, 20, 64 * KIB);
    assertThat(shard.lastSnapshotBytes).isPositive();
    shard.write(1, "");
    shard.advance(1);

    assertThat(shard.lastSnapshotBytes).isZero();
  }
}

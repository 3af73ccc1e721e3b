package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Storage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests snapshots that outlive their logs. */
final class SnapshotOwnerTest {

  private static TranscriptCluster withSnapshot(int nodes) {
    var shard = new TranscriptCluster(nodes, 1, 2_000);
    shard.write(1, "old,");
    shard.pad(1, 30, 200);
    shard.kill(IntStream.rangeClosed(1, nodes).toArray());
    return shard;
  }

  /** Leaves the files of the first node as earlier releases wrote them. */
  private static void removeMark(TranscriptCluster shard) {
    Storage storage = shard.node(1).start().storage("s-snapshots").orElseThrow();
    storage.log("group-0").delete();
    storage.log("barrier").sync(_ -> {});
    shard.advance(1);
    shard.kill(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void newGroupIgnoresTheSnapshotOfAFormerOne(boolean marked) {
    TranscriptCluster shard = withSnapshot(3);
    if (!marked) {
      removeMark(shard);
    }
    shard.node(1).files().wipe("s");
    shard.node(2).files().wipe();
    shard.node(3).files().wipe();
    shard.start(1, 2, 3);
    shard.write(2, "new,");
    assertThat(shard.stateOf(1)).isEqualTo("new,");

    shard.pad(2, 15, 200);
    shard.kill(1, 2, 3);
    shard.start(1);
    assertThat(shard.stateOf(1)).isEqualTo("new,");
  }

  @Test
  void unmarkedSnapshotIsUsedWithItsLog() {
    TranscriptCluster shard = withSnapshot(1);
    removeMark(shard);
    shard.start(1);

    assertThat(shard.read(1)).isEqualTo("old,");
  }

  @Test
  void singleNodeWithoutLogsIsRecoveredFromItsSnapshot() {
    TranscriptCluster shard = withSnapshot(1);
    shard.node(1).files().wipe("s");
    shard.start(1);
    assertThatThrownBy(() -> shard.read(1)).hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
    shard.command(1, "recover");

    assertThat(shard.read(1)).isEqualTo("old,");
  }
}

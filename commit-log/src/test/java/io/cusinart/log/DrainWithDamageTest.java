package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Removes nodes while the others have damaged files that nobody has read yet. */
final class DrainWithDamageTest {

  private static SimulatedLogs start(int nodes) {
    var logs = new SimulatedLogs(nodes, 1);
    logs.fill(1, 60);
    logs.advanceSeconds(10);
    return logs;
  }

  @Test
  void remainingReplicaIsRepairedBeforeTheOnlyIntactCopyGoes() throws IOException {
    SimulatedLogs logs = start(2);
    Map<String, String> intact = logs.filesOf(1);
    logs.flipBit(2, "0.store", 100);

    logs.cluster.node(1).drain();

    assertThat(logs.filesOf(2)).isEqualTo(intact);
    logs.assertComplete(2);
  }

  @Test
  void everyDrainChecksTheFilesAgain() throws IOException {
    SimulatedLogs logs = start(3);
    Map<String, String> intact = logs.filesOf(1);
    logs.flipBit(2, "0.store", 100);
    logs.flipBit(3, "0.store", 101);
    logs.cluster.node(1).drain();
    logs.diskOf(3).delete(logs.folder + "27.store");

    logs.cluster.node(2).drain();

    assertThat(logs.filesOf(3)).isEqualTo(intact);
  }

  @Test
  void drainIsCancelledWhileEachCopyHasRecordsThatTheOtherLacks() throws IOException {
    SimulatedLogs logs = start(2);
    logs.flipBit(1, "0.store", 100);
    logs.flipBit(2, "0.store", 2_000);

    assertThatThrownBy(logs.cluster.node(1)::drain).hasMessageContaining("0.store");

    logs.fill(1, 1);
  }
}

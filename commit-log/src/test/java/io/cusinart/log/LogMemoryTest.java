package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.memory.Allowance;
import io.cusinart.log.internal.machine.LogStateMachine;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import org.junit.jupiter.api.Test;

final class LogMemoryTest {

  @Test
  void leaderLogsARefusalInPlaceOfAnAppendWhileAReplicaHasNoMemory() {
    var machine = new LogStateMachine(() -> 1, 0, () -> 0, () -> new Allowance("b", 1_024, 0));
    new StoredShard(StoredShard.emptyDisk()).files.reset(machine);
    Operations.Builder command = Operations.newBuilder();
    command.addOperationsBuilder().setLog("a").getAppendBuilder();
    command.addOperationsBuilder().setLog("a").setDelete(true);

    Operations logged =
        LogStateMachine.parse(Operations.parser(), machine.prepare(command.build().toByteArray()));

    assertThat(logged.getOperations(0).getRefusal()).contains("the memory budget of node b");
    assertThat(logged.getOperations(1).getKindCase()).isEqualTo(Operation.KindCase.DELETE);
  }
}

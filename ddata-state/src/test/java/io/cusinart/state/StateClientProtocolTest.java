package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.state.internal.protocol.StateClientProtocol;
import io.cusinart.state.internal.protocol.StateClientProtocol.Call;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import io.cusinart.state.internal.protocol.StateClientProtocol.Level;
import io.cusinart.state.internal.protocol.StateClientProtocol.Read;
import io.cusinart.state.internal.protocol.StateClientProtocol.Result;
import io.cusinart.state.internal.protocol.StateClientProtocol.Watch;
import io.cusinart.state.internal.protocol.StateClientProtocol.Write;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which calls with deltas a worker serves. */
@Tag("cluster")
@Timeout(120)
final class StateClientProtocolTest {

  private static Descriptor handleOf(String name, StateKind kind) {
    return new Descriptor(name, kind, StateOptions.DEFAULT, Level.LOCAL);
  }

  @Test
  void valueIsServedAsOneBucketButACollectionIsNot() {
    try (var cluster = Cusinart.local(2)) {
      Cusinart worker = cluster.nodes().getFirst();
      ReplicatedState.start(worker).flag("open").blocking().enable();
      var calls =
          cluster
              .nodes()
              .getLast()
              .services()
              .peers()
              .register(StateClientProtocol.PROTOCOL, PeerHandler.blocking((_, _) -> Result.EMPTY));
      PeerId id = PeerId.of(worker.self());
      Descriptor set = handleOf("pages", StateKind.OR_SET);

      Result flag = Stages.join(calls.call(id, new Read(handleOf("open", StateKind.FLAG))));

      assertThat(flag.decodeBucket().size()).isOne();
      for (Call each : List.of(new Read(set), new Write(set, new byte[0]), new Watch())) {
        assertThatThrownBy(() -> Stages.join(calls.call(id, each)))
            .isInstanceOf(RuntimeFailure.Invalid.class)
            .hasMessageContaining("upgrade the client");
      }
    }
  }
}

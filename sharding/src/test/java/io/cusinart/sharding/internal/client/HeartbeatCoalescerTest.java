package io.cusinart.sharding.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.internal.protocol.ShardRequest.Heartbeats;
import io.cusinart.sharding.internal.protocol.ShardRequest.Raft;
import io.cusinart.sharding.raft.RaftMessage.AppendEntries;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which messages are combined. */
final class HeartbeatCoalescerTest {

  private static final PeerId FIRST = new PeerId(new NodeId("first"), 1);
  private static final PeerId SECOND = new PeerId(new NodeId("second"), 2);

  private record Sent(PeerId peer, ShardRequest message) {}

  private final List<Runnable> timers = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private final HeartbeatCoalescer coalescer =
      new HeartbeatCoalescer(
          (_, action) -> timers.add(action), (peer, message) -> sent.add(new Sent(peer, message)));

  private static Raft heartbeat(int shard, long round, boolean idle) {
    return new Raft(shard, new AppendEntries(1, 1, round, 0, 0, 0, List.of()), 0, idle);
  }

  @Test
  void eachPeerGetsOneMessageWithTheLatestHeartbeatOfEachShard() {
    coalescer.send(FIRST, heartbeat(0, 1, true));
    coalescer.send(SECOND, heartbeat(0, 2, true));
    coalescer.send(FIRST, heartbeat(1, 1, true));
    coalescer.send(FIRST, heartbeat(0, 3, true));
    assertThat(sent).isEmpty();
    assertThat(timers).hasSize(1);

    timers.removeFirst().run();

    assertThat(sent)
        .containsExactly(
            new Sent(FIRST, new Heartbeats(List.of(heartbeat(0, 3, true), heartbeat(1, 1, true)))),
            new Sent(SECOND, new Heartbeats(List.of(heartbeat(0, 2, true)))));
    coalescer.send(FIRST, heartbeat(0, 4, true));
    assertThat(timers).hasSize(1);
  }

  @Test
  void messageThatIsNotIdleDoesNotWait() {
    coalescer.send(FIRST, heartbeat(0, 1, false));

    assertThat(sent).containsExactly(new Sent(FIRST, heartbeat(0, 1, false)));
  }
}

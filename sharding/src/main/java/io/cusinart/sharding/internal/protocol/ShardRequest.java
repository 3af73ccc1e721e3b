package io.cusinart.sharding.internal.protocol;

import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.RaftMessage.AppendEntries;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import java.util.List;

/** A request or message between two nodes that have the same service. Immutable. */
public sealed interface ShardRequest {

  /** Returns the shard that the request is for. */
  int shard();

  /**
   * A message between two members of a shard's group. It has no reply.
   *
   * @param timeMillis time of the group if the sender leads it, otherwise 0
   * @param idle whether this is a periodic heartbeat of an idle group, or the reply to one. No
   *     request waits for such a message, so it may be delayed briefly
   */
  record Raft(int shard, RaftMessage message, long timeMillis, boolean idle)
      implements ShardRequest {

    /** Creates a message that is not idle. */
    public Raft(int shard, RaftMessage message, long timeMillis) {
      this(shard, message, timeMillis, false);
    }

    public boolean isFromLeader() {
      return message instanceof AppendEntries || message instanceof InstallSnapshot;
    }
  }

  /**
   * The {@linkplain Raft#idle idle} messages of several groups to one node. It has no reply.
   *
   * @param messages at least one message
   */
  record Heartbeats(List<Raft> messages) implements ShardRequest {

    /** Returns the shard of the first message. */
    @Override
    public int shard() {
      return messages.getFirst().shard();
    }
  }

  /** Asks the leader of a shard to carry out a command. */
  record Execute(int shard, CommandBatch.Command command) implements ShardRequest {}

  /** Asks the leader of a shard to answer a query. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Query(int shard, byte[] query) implements ShardRequest {}
}

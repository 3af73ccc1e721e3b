package io.cusinart.sharding.internal.protocol;

import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.RaftMessage.AppendEntries;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;

/** A request or message between two nodes that have the same service. Immutable. */
public sealed interface ShardRequest {

  /** Returns the shard that the request is for. */
  int shard();

  /**
   * A message between two members of a shard's group. It has no reply.
   *
   * @param timeMillis time of the group if the sender leads it, otherwise 0
   */
  record Raft(int shard, RaftMessage message, long timeMillis) implements ShardRequest {

    public boolean isFromLeader() {
      return message instanceof AppendEntries || message instanceof InstallSnapshot;
    }
  }

  /** Asks the leader of a shard to carry out a command. */
  record Execute(int shard, CommandBatch.Command command) implements ShardRequest {}

  /** Asks the leader of a shard to answer a query. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Query(int shard, byte[] query) implements ShardRequest {}
}

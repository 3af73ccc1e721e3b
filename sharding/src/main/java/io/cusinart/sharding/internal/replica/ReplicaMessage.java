package io.cusinart.sharding.internal.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.protocol.ReadRequest;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.raft.GroupConfiguration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The protocol of a {@link ShardReplica}. These messages never leave their JVM. */
public sealed interface ReplicaMessage {

  /** The messages without arguments. */
  enum Signal implements ReplicaMessage {
    /** Lets time pass: heartbeats, elections, due commands and snapshots. */
    TICK,
    /** Follows the messages that were waiting together, so that they share one log entry. */
    END_OF_BATCH,
    /** Starts the replica's first election without waiting for the timeout. */
    CAMPAIGN_ONCE,
    /** Marks the replica as obsolete. */
    DISCARD,
    /** Marks the replica as obsolete if it has stopped with a {@link ReplicaConflict}. */
    DISCARD_CONFLICT,
    /** Stops the replica and releases its files. It is the last message that is handled. */
    CLOSE
  }

  /** A message of another member of the group. */
  record FromPeer(ShardRequest.Raft request) implements ReplicaMessage {}

  /** A request of a client, which only the leader accepts unless it is a watch. */
  sealed interface Request extends ReplicaMessage {
    CompletableFuture<ShardReply> reply();
  }

  /** A command that a passive state machine executes before it proposes an update. */
  record Execute(CommandBatch.Command command, CompletableFuture<ShardReply> reply)
      implements Request {}

  /** A command to replicate. */
  record Propose(CommandBatch.Command command, CompletableFuture<ShardReply> reply)
      implements Request {}

  /** A linearizable read. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Query(byte[] query, CompletableFuture<ShardReply> reply) implements Request {}

  /** A watch, which a follower may accept too. */
  record Watch(ReadRequest.Watch watch, CompletableFuture<ShardReply> reply) implements Request {}

  /** The end of an fsync, with the step of the Raft member that has waited for it. */
  record Synced(Optional<RuntimeFailure> failure, Runnable next) implements ReplicaMessage {}

  /** A snapshot from the leader is complete and durable. */
  record SnapshotReceived() implements ReplicaMessage {}

  /** A snapshot could not be written or read. */
  record SnapshotFailed(Throwable cause) implements ReplicaMessage {}

  /** The connection to a member was opened again, so earlier messages may be lost. */
  record Reconnected(long member) implements ReplicaMessage {}

  /**
   * A member is suspected or gone.
   *
   * @param first whether this replica is the first that should try to replace it
   */
  record MemberDied(long member, boolean first) implements ReplicaMessage {}

  /** Changes the members, unless they differ from those for which the change was planned. */
  record ChangeMembers(GroupConfiguration expected, GroupConfiguration next)
      implements ReplicaMessage {}

  /** Lets another member lead, see {@link LeaderRequests#transferTo}. */
  record TransferLeadership(long to, boolean urgent) implements ReplicaMessage {}

  /** Tries until a deadline to have the group skip the command that has failed here. */
  record Skip(CommandId command, long deadlineNanos) implements ReplicaMessage {}

  /** Starts a new epoch after all that are known, with this replica as the only member. */
  record Recover(long knownTerm) implements ReplicaMessage {}

  /** Marks the replica as obsolete, unless it has entries after this row of the table. */
  record Retire(PartitionTable.Row row) implements ReplicaMessage {}
}

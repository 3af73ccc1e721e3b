package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.raft.LogPosition;
import io.cusinart.sharding.raft.RaftMember;
import org.jspecify.annotations.Nullable;

/**
 * A replica that waits for an operator, as it is reported in JSON. Immutable.
 *
 * @param action the subcommand of {@code cusinart shards} that resolves it: skip or discard
 * @param reason a sentence without its subject, the shard
 * @param command the command to skip, if any
 * @param preview the first bytes of that command, escaped
 * @param last end of the replica's log
 * @param voter true if the replica can be elected
 */
public record ReplicaFault(
    int shard,
    String action,
    String reason,
    @Nullable CommandId command,
    String preview,
    LogPosition last,
    boolean voter) {

  static ReplicaFault of(int shard, CommandFailure failed, RaftMember raft, long member) {
    return new ReplicaFault(
        shard,
        "skip",
        String.valueOf(failed.getMessage()),
        failed.id(),
        failed.preview(),
        raft.lastPosition(),
        raft.configuration().isVoter(member));
  }

  static ReplicaFault of(int shard, ReplicaConflict conflict, LogPosition last) {
    return new ReplicaFault(
        shard, "discard", String.valueOf(conflict.getMessage()), null, "", last, false);
  }

  /** Returns the reason with the next step for the operator. */
  public String advice() {
    return "%s; see `cusinart shards %s`".formatted(reason, action);
  }
}

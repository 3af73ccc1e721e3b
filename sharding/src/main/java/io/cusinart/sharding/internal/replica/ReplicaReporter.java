package io.cusinart.sharding.internal.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.internal.directory.Epochs;
import io.cusinart.sharding.raft.LogPosition;
import io.cusinart.sharding.raft.RaftMember;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators why a replica does not serve. Only {@link #fault} is thread-safe. */
final class ReplicaReporter {

  private static final Logger LOG = LoggerFactory.getLogger(ShardReplica.class);

  private final String service;
  private final int shard;
  private @Nullable CommandFailure logged;
  private volatile Optional<ReplicaFault> fault = Optional.empty();

  ReplicaReporter(String service, int shard) {
    this.service = service;
    this.shard = shard;
  }

  Optional<ReplicaFault> fault() {
    return fault;
  }

  /** Records the command at which a running replica waits, or that there is none. */
  void onStatus(@Nullable CommandFailure failed, RaftMember raft, long member) {
    fault = Optional.ofNullable(failed).map(each -> ReplicaFault.of(shard, each, raft, member));
    if (failed != null && !failed.equals(logged)) {
      LOG.error(
          "Shard [{}] of [{}] {}; restart with corrected code, or see `cusinart shards skip`",
          shard,
          service,
          failed.getMessage(),
          failed.getCause());
    }
    logged = failed;
  }

  void onFailure(Throwable reason, LogPosition last) {
    fault = Optional.empty();
    switch (reason) {
      case RuntimeFailure.Unavailable _ ->
          LOG.warn(
              "The replica of shard [{}] of [{}] pauses: {}", shard, service, reason.getMessage());
      case ReplicaConflict conflict -> {
        fault = Optional.of(ReplicaFault.of(shard, conflict, last));
        LOG.error(
            "Shard [{}] of [{}] {}; the replica stops and keeps its data, see `cusinart shards discard`",
            shard,
            service,
            conflict.getMessage());
      }
      default ->
          LOG.error(
              "The replica of shard [{}] of [{}] has stopped; remove the cause and restart the node",
              shard,
              service,
              reason);
    }
  }

  /** Logs that a new group begins with this replica's log. */
  void onRecovery(long lastIndex) {
    LOG.warn(
        "Shard [{}] of [{}] has lost a majority of its replicas and {}",
        shard,
        service,
        lastIndex == 0
            ? "begins empty"
            : "is formed again from this node's; what was written after its entry "
                + lastIndex
                + " is lost");
  }

  /** Records that the data is deleted, in favour of a group with this term. */
  void onObsolete(long groupTerm, RaftMember raft) {
    fault = Optional.empty();
    if (Epochs.startOf(groupTerm) > raft.term() && raft.lastIndex() > 0) {
      LOG.warn(
          "Shard [{}] of [{}] was formed anew; this node deletes its earlier replica, which ends at entry [{}]",
          shard,
          service,
          raft.lastIndex());
    }
  }
}

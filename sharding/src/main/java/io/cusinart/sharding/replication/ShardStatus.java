package io.cusinart.sharding.replication;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.cusinart.sharding.raft.LogPosition;
import java.util.List;

/**
 * One shard as a node sees it, and as operators get it in JSON. Immutable.
 *
 * @param space name of the service
 * @param leader name of the node that leads; empty if none is known
 * @param lost whether no majority of its disks is there
 * @param last end of the log on this node; zero without a replica
 * @param note its move or its problem, for operators
 * @param store name of the node's store; empty if it has none
 */
public record ShardStatus(
    String space,
    int shard,
    String leader,
    long term,
    List<Replica> replicas,
    boolean lost,
    LogPosition last,
    String note,
    @JsonSetter(nulls = Nulls.AS_EMPTY) String store) {

  /** The reply to the command {@code list}. */
  public record Listing(
      List<ShardStatus> shards, @JsonSetter(nulls = Nulls.AS_EMPTY) String store) {}

  /**
   * A member of the group.
   *
   * @param state leader, follower, joining, damaged, away, stopped, or lost if its node has another
   *     disk now
   * @param lag entries that it lacks; -1 unless the reporting node leads
   */
  public record Replica(String node, String state, long lag) {}

  /** Returns whether the shard has a leader and all its replicas, where they belong. */
  @JsonProperty
  public boolean healthy() {
    return note.isEmpty();
  }
}

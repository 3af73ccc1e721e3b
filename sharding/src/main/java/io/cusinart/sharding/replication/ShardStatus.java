package io.cusinart.sharding.replication;

import java.util.List;

/**
 * One shard as a node sees it, and as operators get it in JSON. Immutable.
 *
 * @param space name of the service
 * @param leader name of the node that leads; empty if none is known
 * @param healthy whether it has a leader and all its replicas, where they belong
 * @param lost whether no majority of its disks is there
 * @param lastTerm term of the last entry on this node
 * @param lastIndex index of that entry; 0 without a replica
 * @param note its move or its problem, for operators
 */
record ShardStatus(
    String space,
    int shard,
    String leader,
    long term,
    List<Replica> replicas,
    boolean healthy,
    boolean lost,
    long lastTerm,
    long lastIndex,
    String note) {

  /**
   * A member of the group.
   *
   * @param state leader, follower, joining, away, stopped, or lost if its node has another disk now
   * @param lag entries that it lacks; -1 unless the reporting node leads
   */
  record Replica(String node, String state, long lag) {}
}

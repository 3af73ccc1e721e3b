package io.cusinart.sharding.internal.directory;

import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.raft.GroupConfiguration;
import java.util.List;

/**
 * The nodes with which the shards of a service began. All of them have agreed on it, so that every
 * group begins with the same members everywhere. Immutable.
 *
 * @param number number of the proposal; it tells apart the tables of different clusters
 */
public record ShardTable(long number, int shards, int replicas, List<Member> members) {

  /** A node's disk, and the node that had it then. */
  public record Member(long id, String node) {}

  /** Copies the members. */
  public ShardTable {
    members = List.copyOf(members);
  }

  public HashSpace space() {
    return new HashSpace(shards, replicas);
  }

  /** Returns the members with which a shard began. */
  public GroupConfiguration initialMembersOf(int shard) {
    List<HashSpace.Node> nodes =
        members.stream().map(each -> new HashSpace.Node(each.id, 1, "")).toList();
    return GroupConfiguration.ofVoters(
        space().ownersOf(shard, nodes).stream().map(HashSpace.Node::id).toList());
  }
}

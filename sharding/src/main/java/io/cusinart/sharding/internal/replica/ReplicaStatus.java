package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.LogPosition;
import io.cusinart.sharding.raft.RaftMember;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The state of a replica at one moment. Immutable.
 *
 * @param group current term, leader and latest configuration, which may not be committed
 * @param leads whether this replica leads and accepts commands
 * @param behindTombstone whether the replica has had a more up-to-date log before
 * @param lags for a leader, the entries that each other member lacks
 * @param following for a leader, the members that reply and know the configuration
 */
public record ReplicaStatus(
    PartitionTable.Row group,
    boolean leads,
    LogPosition last,
    boolean behindTombstone,
    long commitIndex,
    Map<Long, Long> lags,
    Set<Long> following) {

  /** The status of a replica that does not run. */
  static final ReplicaStatus NONE =
      new ReplicaStatus(
          PartitionTable.Row.UNKNOWN, false, LogPosition.ZERO, false, 0, Map.of(), Set.of());

  static ReplicaStatus of(RaftMember raft, boolean leads) {
    var lags = new HashMap<Long, Long>();
    var following = new HashSet<Long>();
    for (long each : leads ? raft.configuration().members() : List.<Long>of()) {
      raft.matchIndexOf(each).ifPresent(index -> lags.put(each, raft.lastIndex() - index));
      if (raft.isFollowedBy(each)) {
        following.add(each);
      }
    }
    var group =
        new PartitionTable.Row(
            raft.term(), raft.configurationIndex(), raft.leaderId(), raft.configuration());
    return new ReplicaStatus(
        group,
        leads,
        raft.lastPosition(),
        raft.isBehindTombstone(),
        raft.commitIndex(),
        lags,
        following);
  }

  /** Returns the status of a replica that has stopped, but from which a recovery can start. */
  static ReplicaStatus stoppedAt(LogPosition last) {
    return new ReplicaStatus(PartitionTable.Row.UNKNOWN, false, last, false, 0, Map.of(), Set.of());
  }

  public long term() {
    return group.term();
  }

  public long leader() {
    return group.leader();
  }

  public GroupConfiguration configuration() {
    return group.members();
  }

  /** Returns the lags of the members that follow this leader. */
  public Map<Long, Long> lagsOfFollowing() {
    var known = new HashMap<>(lags);
    known.keySet().retainAll(following);
    return known;
  }

  /**
   * Returns the row of the partition table, if this replica leads and its members are committed.
   */
  public Optional<PartitionTable.Row> committedRow() {
    return leads && group.index() <= commitIndex ? Optional.of(group) : Optional.empty();
  }
}

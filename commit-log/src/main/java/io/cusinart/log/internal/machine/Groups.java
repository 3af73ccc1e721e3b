package io.cusinart.log.internal.machine;

import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.GroupStatus;
import io.cusinart.log.internal.proto.StateProto.SavedGroup;
import io.cusinart.log.internal.proto.StateProto.SavedLog;
import io.cusinart.log.internal.segment.Log;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The consumer groups of one log: the offset that each reads next, and the lease of its processor.
 * Each lease has a higher epoch, which fences the commits of earlier holders. Not thread-safe.
 */
final class Groups {

  private static final long LEASE_MILLIS = 10_000;
  private static final int MAX_GROUPS = 256;

  private final Log log;
  private final Map<String, SavedGroup> groups = new TreeMap<>();
  private long lastEpoch;

  Groups(Log log, SavedLog saved) {
    this.log = log;
    this.lastEpoch = saved.getLastEpoch();
    saved.getGroupsList().forEach(each -> groups.put(each.getName(), each));
  }

  void saveTo(SavedLog.Builder target) {
    target.addAllGroups(groups.values()).setLastEpoch(lastEpoch);
  }

  /** Returns a group. One that has never committed is at the oldest record. */
  private SavedGroup get(String name) {
    SavedGroup known = groups.get(name);
    return known != null
        ? known
        : SavedGroup.newBuilder().setName(name).setOffset(log.first()).build();
  }

  GroupStatus describe(String name, long timeMillis) {
    SavedGroup group = get(name);
    return GroupStatus.newBuilder()
        .setName(name)
        .setOffset(group.getOffset())
        .setLag(log.next() - Math.max(group.getOffset(), log.first()))
        .setExpired(Math.max(0, log.first() - group.getOffset()))
        .setEpoch(group.getEpoch())
        .setLeased(group.getLeaseEndMillis() > timeMillis)
        .build();
  }

  List<GroupStatus> describeAll(long timeMillis) {
    return groups.keySet().stream().map(each -> describe(each, timeMillis)).toList();
  }

  GroupStatus apply(GroupChange change, long timeMillis) {
    String name = change.getGroup();
    SavedGroup.Builder group = get(name).toBuilder();
    requireTurn(change, group, timeMillis);
    switch (change.getKindCase()) {
      case COMMIT -> group.setOffset(checkOffset(change.getCommit()));
      case LEASE -> {
        if (change.getEpoch() == 0) {
          group.setHolder(change.getHolder()).setEpoch(++lastEpoch);
        }
        group.setLeaseEndMillis(timeMillis + LEASE_MILLIS);
      }
      case RELEASE -> group.setLeaseEndMillis(0).setEpoch(0).setHolder("");
      case DELETE, KIND_NOT_SET -> {}
    }
    if (change.getEpoch() == 0 && change.hasCommit()) {
      group.setEpoch(0); // A processor whose lease has run out must not undo this commit.
    }
    if (change.hasDelete()) {
      groups.remove(name);
    } else if (groups.size() < MAX_GROUPS || groups.containsKey(name)) {
      groups.put(name, group.build());
    } else {
      throw Code.FAILED_PRECONDITION.failure(
          "the log has %d groups, the limit; delete one before you add [%s]", MAX_GROUPS, name);
    }
    return describe(name, timeMillis);
  }

  private static void requireTurn(GroupChange change, SavedGroup.Builder group, long timeMillis) {
    if (change.getEpoch() != 0 && change.getEpoch() != group.getEpoch()) {
      throw Code.FAILED_PRECONDITION.failure(
          "the lease on group [%s] has passed to another consumer", group.getName());
    }
    if (group.getLeaseEndMillis() > timeMillis && !group.getHolder().equals(change.getHolder())) {
      throw Code.FAILED_PRECONDITION.failure(
          "a processor holds the lease on group [%s]; stop it first, or wait %d s if it has died",
          group.getName(), LEASE_MILLIS / 1_000);
    }
  }

  private long checkOffset(long offset) {
    if (offset > log.next()) {
      throw Code.FAILED_PRECONDITION.failure(
          "offset %d is past the end of the log; commit at most %d", offset, log.next());
    }
    return offset;
  }
}

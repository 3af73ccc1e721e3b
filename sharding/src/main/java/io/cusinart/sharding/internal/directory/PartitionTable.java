package io.cusinart.sharding.internal.directory;

import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.LogPosition;
import io.cusinart.sharding.raft.RaftMember;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The leader and the members of each shard, as its leaders have announced them. A copy may be out
 * of date, which costs a caller a redirection: only the logs of the groups decide. Immutable.
 *
 * @param rows one for each shard; none before the first members are known
 */
public record PartitionTable(List<Row> rows) {

  public static final PartitionTable EMPTY = new PartitionTable(List.of());

  /**
   * The group of one shard.
   *
   * @param term term of the leader
   * @param index index of the committed entry that names the members
   */
  public record Row(long term, long index, long leader, GroupConfiguration members) {

    public static final Row UNKNOWN = new Row(0, 0, RaftMember.NOBODY, GroupConfiguration.EMPTY);

    public LogPosition version() {
      return new LogPosition(term, index);
    }

    public boolean includes(long member) {
      return members.isVoter(member) || members.learners().contains(member);
    }
  }

  /** Copies the rows. */
  public PartitionTable {
    rows = List.copyOf(rows);
  }

  /** Returns the table before the first elections. */
  public static PartitionTable initial(ShardTable first) {
    return new PartitionTable(
        IntStream.range(0, first.shards())
            .mapToObj(shard -> new Row(0, 0, RaftMember.NOBODY, first.initialMembersOf(shard)))
            .toList());
  }

  public Row rowOf(int shard) {
    return shard < rows.size() ? rows.get(shard) : Row.UNKNOWN;
  }

  /** Returns the table with the later version of each row. */
  PartitionTable merge(IntFunction<Row> others) {
    var merged = new ArrayList<>(rows);
    for (int shard = 0; shard < rows.size(); shard++) {
      Row other = others.apply(shard);
      if (rows.get(shard).version().isBefore(other.version())) {
        merged.set(shard, other);
      }
    }
    return merged.equals(rows) ? this : new PartitionTable(merged);
  }

  /** Returns whether a member has a replica of any shard. */
  public boolean includes(long member) {
    return rows.stream().anyMatch(each -> each.includes(member));
  }
}

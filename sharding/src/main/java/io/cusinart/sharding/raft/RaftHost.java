package io.cusinart.sharding.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Carries out what a {@link RaftMember} decides. Methods are called on the thread that called the
 * member; none of them may call the member back before it has returned.
 *
 * <p>The writes are kept in order: at any time, what would survive a crash is a prefix of them.
 */
public interface RaftHost {

  /** Sends a message, or drops it. The host adds the data of an {@code InstallSnapshot}. */
  void send(long to, RaftMessage message);

  /**
   * Writes the current term and the vote in it (paper, figure 2).
   *
   * @param votedFor a member, or {@link RaftMember#NOBODY}
   */
  void saveTerm(long term, long votedFor);

  /** Writes entries to the log. */
  void append(long firstIndex, List<LogEntry> entries);

  /**
   * Returns the size of the newest entries that the member keeps in memory. A host that sets a
   * limit must implement {@link #read}.
   */
  default long maxCachedBytes() {
    return Long.MAX_VALUE;
  }

  /** Reads entries back, durable or not: at least one, then as many as fit into the size. */
  default List<LogEntry> read(long firstIndex, int maxBytes) {
    throw new UnsupportedOperationException("all entries are kept in memory");
  }

  /** Removes the entries from this index on. */
  void truncateFrom(long index);

  /** Removes all entries up to this index, also if the log ends before it. */
  void truncateThrough(long index);

  /** Runs an action on the member's thread once all writes so far are durable. */
  void sync(Runnable then);

  /** Applies a committed entry to the state machine. */
  void apply(long index, LogEntry entry);

  /** Returns the latest durable snapshot, if any. */
  @Nullable SnapshotMetadata latestSnapshot();

  /**
   * Keeps a part of a snapshot that arrives from the leader. When all parts have arrived and are
   * durable, the host calls {@link RaftMember#installSnapshot}.
   */
  void receiveSnapshot(SnapshotMetadata snapshot, long offset, byte[] data);

  /** Replaces the state of the state machine by that of a durable snapshot. */
  void restore(SnapshotMetadata snapshot);

  /** Returns false while the member must not lead. It still votes and stores entries. */
  default boolean mayLead() {
    return true;
  }

  /** Notes that the member leads no longer, so that its open proposals may or may not succeed. */
  void onLeadershipLost();
}

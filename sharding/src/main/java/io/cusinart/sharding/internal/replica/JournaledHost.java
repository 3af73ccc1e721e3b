package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftHost;
import io.cusinart.sharding.raft.SnapshotMetadata;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The part of a {@link RaftHost} that keeps the member's log in a journal. Not thread-safe. */
abstract sealed class JournaledHost implements RaftHost permits ShardReplica {

  final ReplicaContext context;
  final ReplicaFiles stored;
  final RaftJournal journal;
  final SnapshotStore snapshots;

  JournaledHost(ReplicaContext context, ReplicaFiles stored) {
    this.context = context;
    this.stored = stored;
    this.journal = stored.journal();
    this.snapshots = stored.snapshots();
  }

  final long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(context.scheduler().nanoTime());
  }

  @Override
  public final void saveTerm(long term, long votedFor) {
    journal.saveTerm(term, votedFor);
  }

  @Override
  public final void append(long firstIndex, List<LogEntry> entries) {
    journal.append(firstIndex, entries, context.scheduler().currentTimeMillis());
  }

  @Override
  public final List<LogEntry> read(long firstIndex, int maxBytes) {
    return journal.read(firstIndex, maxBytes);
  }

  @Override
  public final void truncateFrom(long index) {
    journal.truncateFrom(index);
  }

  @Override
  public final void truncateThrough(long index) {
    journal.truncateThrough(index);
  }

  @Override
  public final @Nullable SnapshotMetadata latestSnapshot() {
    return snapshots.latest();
  }
}

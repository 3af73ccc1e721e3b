package io.cusinart.sharding.replication;

import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftMember;
import io.cusinart.sharding.raft.SnapshotMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** The state machine of a replica, with the log and snapshots it is built from. Not thread-safe. */
final class ReplicaState {

  private final ReplicaContext context;
  private final RaftJournal journal;
  private final SnapshotStore snapshots;
  private final CompactionPolicy compaction;
  private final SessionStateMachine machine;

  private long appliedIndex;
  private long appliedTerm;

  /** Size of the commands that were applied after the latest durable snapshot. */
  private long commandBytes;

  /** Index of the snapshot that was started or restored last, and its part of the commands. */
  private long snapshotIndex;

  private long snapshotCommandBytes;

  ReplicaState(
      ReplicaContext context,
      RaftJournal journal,
      SnapshotStore snapshots,
      ReplicatedStateMachine user) {
    this.context = context;
    this.journal = journal;
    this.snapshots = snapshots;
    this.compaction =
        new CompactionPolicy(
            context.settings(), Runtime.getRuntime().maxMemory(), context.disk().isVolatile());
    this.machine = new SessionStateMachine(user);
  }

  SessionStateMachine machine() {
    return machine;
  }

  CompactionPolicy compaction() {
    return compaction;
  }

  /**
   * Estimates the size of the state; 0 only if it is empty and no command remains to be applied.
   */
  long sizeBytes() {
    long reported = machine.sizeBytes();
    long size = reported >= 0 ? reported : snapshotBytes() + commandBytes;
    return appliedIndex < journal.lastCommandIndex() ? Math.max(1, size) : size;
  }

  private long snapshotBytes() {
    SnapshotMetadata latest = snapshots.latest();
    return latest == null ? 0 : latest.sizeBytes();
  }

  /** Applies a committed entry and returns the replies to its commands. */
  List<ShardReply> apply(long index, LogEntry entry) {
    List<ShardReply> replies =
        entry.kind() == LogEntry.Kind.COMMANDS
            ? machine.apply(index, entry.term(), CommandBatch.decode(entry.data()))
            : List.of();
    appliedIndex = index;
    appliedTerm = entry.term();
    commandBytes += RaftJournal.hasCommands(entry) ? entry.data().length : 0;
    compaction.onApplied(entry);
    return replies;
  }

  /** Replaces the state by that of a snapshot. Blocks. */
  void restore(SnapshotMetadata snapshot) {
    try (var content = snapshots.open(snapshot)) {
      machine.restore(content);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    appliedIndex = snapshot.index();
    appliedTerm = snapshot.term();
    onSnapshot();
  }

  private void onSnapshot() {
    snapshotIndex = appliedIndex;
    snapshotCommandBytes = commandBytes;
    compaction.onSnapshot(appliedIndex, machine.sizeBytes());
  }

  /** Cuts the log, and starts a snapshot if one is due. */
  void compact(RaftMember raft, SnapshotTransfer transfer) {
    boolean writing = transfer.isWriting();
    compaction.onSizes(snapshotBytes(), machine.sizeBytes());
    SnapshotMetadata latest = snapshots.latest();
    if (latest != null && latest.index() <= appliedIndex) {
      raft.compact(compaction.cut(latest.index(), raft.leastLiveMatchIndex()));
    }
    if (latest != null && latest.index() == snapshotIndex) {
      commandBytes -= snapshotCommandBytes;
      snapshotCommandBytes = 0;
    }
    if (!writing
        && compaction.isSnapshotDue(raft.isSendingSnapshot(), journal.takeTruncationRequest())) {
      onSnapshot();
      context.disk().onWritten();
      transfer.write(
          new SnapshotMetadata(appliedIndex, appliedTerm, raft.configurationAt(appliedIndex), 0),
          machine.snapshot());
    }
  }
}

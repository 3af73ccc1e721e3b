package io.cusinart.sharding.internal.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.DiskStateMachine;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.internal.files.FileSource;
import io.cusinart.sharding.internal.files.ReplicatedFiles;
import io.cusinart.sharding.internal.files.StateFiles;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftMember;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.SnapshotMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a replica, with the log and snapshots it is built from. Not thread-safe.
 *
 * <p>If a command throws, nothing further is applied, but the replica remains a Raft member. So the
 * group can still commit an operator's decision to skip the command. Each replica that reaches this
 * decision rebuilds its state from its snapshot and log, without the command.
 */
final class ReplicaState {

  private static final int REPLAY_BYTES = 256 * 1_024;
  private static final long MIN_QUEUED_BYTES = 1L << 20;
  private static final long MAX_QUEUED_BYTES = 16L << 20;

  private final ReplicaContext context;
  private final Supplier<ReplicatedStateMachine> machines;
  private final RaftJournal journal;
  private final SnapshotStore snapshots;
  private final CompactionPolicy compaction;
  private final SessionStateMachine machine;
  private final StateFiles files;

  private long appliedIndex;
  private long appliedTerm;
  private @Nullable CommandFailure failure;

  /** Term of the latest committed entry, applied or not. */
  private long committedTerm;

  /** The command that an operator wants this replica to skip, until the deadline. */
  private @Nullable CommandId toSkip;

  private long skipDeadlineNanos;

  /** Term in which this leader has proposed to skip the command that has failed. */
  private long skipTerm;

  /** Size of the commands that were applied after the latest durable snapshot. */
  private long commandBytes;

  /** Index of the snapshot that was started or restored last, and its part of the commands. */
  private long snapshotIndex;

  private long snapshotCommandBytes;

  /**
   * Creates an empty state. Blocks.
   *
   * @param onFatal called on any thread if the files of the state cannot be made durable
   */
  ReplicaState(
      ReplicaContext context,
      ReplicaFiles stored,
      Supplier<ReplicatedStateMachine> machines,
      FileSource source,
      Consumer<RuntimeException> onFatal) {
    this.context = context;
    this.machines = machines;
    this.journal = stored.journal();
    this.snapshots = stored.snapshots();
    this.compaction =
        new CompactionPolicy(
            context.settings(), Runtime.getRuntime().maxMemory(), context.disk().isVolatile());
    ReplicatedStateMachine empty = machines.get();
    this.files =
        empty instanceof DiskStateMachine
            ? openFiles(context, stored, source, onFatal)
            : StateFiles.NONE;
    files.reset(empty);
    this.machine = new SessionStateMachine(empty);
  }

  /** Releases the logs if it fails, so that the replica can be opened again. */
  private static ReplicatedFiles openFiles(
      ReplicaContext context,
      ReplicaFiles stored,
      FileSource source,
      Consumer<RuntimeException> onFatal) {
    try {
      return new ReplicatedFiles(hostOf(context, stored), source, onFatal);
    } catch (UncheckedIOException failed) {
      stored.journal().close();
      stored.snapshots().close();
      throw failed;
    }
  }

  private static ReplicatedFiles.Host hostOf(ReplicaContext context, ReplicaFiles stored) {
    long share = Runtime.getRuntime().maxMemory() / 16 / context.settings().space().shards();
    return new ReplicatedFiles.Host(
        stored
            .directory()
            .orElseThrow(() -> new RuntimeFailure.Invalid("this node's storage has no files")),
        context.host()::executeBlocking,
        context.scheduler(),
        Math.clamp(share, MIN_QUEUED_BYTES, MAX_QUEUED_BYTES),
        context.disk().isVolatile());
  }

  /** Returns the files of the state. Thread-safe. */
  StateFiles files() {
    return files;
  }

  boolean isOnDisk() {
    return files instanceof ReplicatedFiles;
  }

  /** Returns a message without its entries while too many writes are queued. They come again. */
  RaftMessage admit(RaftMessage message) {
    return message instanceof RaftMessage.AppendEntries append
            && !append.entries().isEmpty()
            && (files.isOverloaded() || canWaitForDisk(append))
        ? new RaftMessage.AppendEntries(append.term(), append.from(), 0, 0, 0, 0, List.of())
        : message;
  }

  /**
   * Tests if the disk is stuck, and the group has committed these entries without it. They would
   * pile up in memory, and finally block the thread that all replicas and their readers need.
   */
  private boolean canWaitForDisk(RaftMessage.AppendEntries append) {
    return append.leaderCommit() > append.prevLogIndex() && context.disk().isSlow();
  }

  /** Returns false while commands must wait for a snapshot or for the files. */
  boolean mayPropose(RaftMember raft, SnapshotTransfer transfer) {
    return !(transfer.isWriting() && compaction.outrunsSnapshot())
        && (!isOnDisk() || files.mayPropose(raft.isSendingSnapshot()));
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
    long reported = failure == null ? machine.sizeBytes() : -1;
    long size = reported >= 0 ? reported : snapshotBytes() + commandBytes;
    return appliedIndex < journal.lastCommandIndex() ? Math.max(1, size) : size;
  }

  private long snapshotBytes() {
    SnapshotMetadata latest = snapshots.latest();
    return latest == null ? 0 : latest.sizeBytes();
  }

  /** Returns the command that keeps further entries from being applied, if there is one. */
  @Nullable CommandFailure failure() {
    return failure;
  }

  /**
   * Applies a committed entry and returns the replies to its commands; none after a {@link
   * #failure}.
   *
   * @throws ReplicaConflict if the entry skips a command that is part of this replica's snapshot
   */
  List<ShardReply> apply(long index, LogEntry entry) {
    committedTerm = entry.term();
    commandBytes += RaftJournal.hasCommands(entry) ? entry.data().length : 0;
    compaction.onApplied(entry);
    CommandId skipped = CommandId.skippedBy(entry);
    if (skipped != null) {
      rebuildWithout(skipped, index);
    }
    return applyCommands(index, entry);
  }

  private List<ShardReply> applyCommands(long index, LogEntry entry) {
    if (failure != null) {
      return List.of();
    }
    try {
      List<ShardReply> replies =
          entry.kind() == LogEntry.Kind.COMMANDS && CommandId.skippedBy(entry) == null
              ? machine.apply(index, entry.term(), CommandBatch.decode(entry.data()))
              : List.of();
      appliedIndex = index;
      appliedTerm = entry.term();
      return replies;
    } catch (CommandFailure failed) {
      failure = failed;
      return List.of();
    }
  }

  /** Applies the entries before an index again, to a new state machine. Blocks. */
  private void rebuildWithout(CommandId skipped, long endIndex) {
    SnapshotMetadata latest = snapshots.latest();
    if (snapshotIndex >= skipped.entry()) {
      throw ReplicaConflict.withSkip(committedTerm, skipped.entry());
    } else if (latest != null && latest.index() >= skipped.entry()) {
      throw SnapshotStore.replaced();
    }
    machine.skip(skipped);
    reset();
    if (latest != null) {
      load(latest);
    }
    while (failure == null && appliedIndex + 1 < endIndex) {
      journal.read(appliedIndex + 1, REPLAY_BYTES).stream()
          .limit(endIndex - appliedIndex - 1)
          .forEachOrdered(each -> applyCommands(appliedIndex + 1, each));
    }
  }

  private void reset() {
    ReplicatedStateMachine empty = machines.get();
    files.reset(empty);
    machine.reset(empty);
    appliedIndex = 0;
    failure = null;
    skipTerm = 0;
  }

  /** Lets this replica lead until a deadline, in order to skip the command that has failed. */
  void requestSkip(CommandId command, long deadlineNanos) {
    toSkip = command;
    skipDeadlineNanos = deadlineNanos;
  }

  /** Returns false after a failure, so that a replica without it takes over if there is one. */
  boolean mayLead() {
    return failure == null
        || (failure.id().equals(toSkip) && context.scheduler().nanoTime() - skipDeadlineNanos < 0);
  }

  /**
   * Proposes a requested skip. Waits for an entry of this leader's term to be committed: the log
   * then has no such decision yet, so each is logged only once.
   */
  void proposeSkipIfDue(RaftMember raft) {
    if (failure != null
        && mayLead()
        && raft.isLeader()
        && committedTerm == raft.term()
        && skipTerm != raft.term()) {
      skipTerm = raft.term();
      var _ = raft.propose(failure.id().encode());
    }
  }

  /** Replaces the state by that of a snapshot. Blocks. */
  void restore(SnapshotMetadata snapshot) {
    if (failure != null) {
      reset();
    }
    load(snapshot);
    onSnapshot();
  }

  private void load(SnapshotMetadata snapshot) {
    try (var content = snapshots.open(snapshot)) {
      files.restore(content);
      machine.restore(content);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    appliedIndex = snapshot.index();
    appliedTerm = snapshot.term();
  }

  private void onSnapshot() {
    snapshotIndex = appliedIndex;
    snapshotCommandBytes = commandBytes;
    compaction.onSnapshot(appliedIndex, machine.sizeBytes());
  }

  /** Cuts the log, and starts a snapshot if one is due. */
  void compact(RaftMember raft, SnapshotTransfer transfer) {
    files.tick(appliedIndex);
    if (failure != null) {
      return;
    }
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
        && (compaction.isSnapshotDue(raft.isSendingSnapshot(), journal.takeTruncationRequest())
            || (appliedIndex > (latest == null ? 0 : latest.index())
                && files.wantsSnapshot(raft.isSendingSnapshot())))
        && (isOnDisk() || context.disk().admitSnapshot(machine.sizeBytes()))) {
      onSnapshot();
      context.disk().onWritten();
      transfer.write(
          new SnapshotMetadata(appliedIndex, appliedTerm, raft.configurationAt(appliedIndex), 0),
          machine.snapshot());
    }
  }
}

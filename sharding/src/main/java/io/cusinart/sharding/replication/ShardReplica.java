package io.cusinart.sharding.replication;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.PassiveStateMachine;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftHost;
import io.cusinart.sharding.raft.RaftMember;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import io.cusinart.sharding.raft.RaftMessage.SnapshotReply;
import io.cusinart.sharding.raft.RaftSettings;
import io.cusinart.sharding.raft.SnapshotMetadata;
import io.cusinart.sharding.replication.CommandBatch.Command;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one shard: a Raft member with its log, its snapshots and the state
 * machine. All of it runs in one {@link ReplicaExecutor}, which never waits for a write.
 * Thread-safe.
 */
final class ShardReplica implements RaftHost {

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private final int shard;
  private final long member;
  private final ReplicaContext context;
  private final ReplicaExecutor executor;
  private final RaftJournal journal;
  private final SnapshotStore snapshots;
  private final SnapshotTransfer transfer;
  private final ReplicaState state;
  private final ReplicaReporter reporter;
  private final GroupClock clock;
  private final RaftMember raft;
  private final LeaderRequests requests;
  private final ReplicaMetrics metrics;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private boolean hadLeader;

  /** The last command that {@link #stateBytes} accounts for. */
  private long measuredIndex;

  private volatile ReplicaStatus status = ReplicaStatus.NONE;
  private volatile long stateBytes = 1;
  private volatile @Nullable Throwable failure;
  private volatile OptionalLong obsolete = OptionalLong.empty();

  /**
   * Opens the replica with what is on the disk. Blocks.
   *
   * @param member number of this node's disk, by which the group knows it
   * @param table the members with which the group began
   */
  ShardReplica(
      int shard,
      long member,
      ReplicaContext context,
      ShardTable table,
      Supplier<ReplicatedStateMachine> machines) {
    this.shard = shard;
    this.member = member;
    this.context = context;
    this.executor =
        new ReplicaExecutor(context.scheduler()::execute, () -> guard(this::finishBatch));
    var files = ReplicaFiles.open(context, table, shard, member);
    this.snapshots = files.snapshots();
    this.journal = files.journal();
    GroupConfiguration initial = table.initialMembersOf(shard);
    this.transfer =
        new SnapshotTransfer(
            snapshots, context.scheduler()::execute, failed -> submit(() -> fail(failed)));
    this.state = new ReplicaState(context, journal, snapshots, machines);
    this.reporter = new ReplicaReporter(context.name(), shard);
    this.clock = new GroupClock(context.scheduler());
    this.raft =
        new RaftMember(
            member, initial, this, RaftSettings.DEFAULT, new Random(member + shard), nowMillis());
    this.requests = new LeaderRequests(raft, state.machine(), clock, context.settings().batching());
    this.metrics = new ReplicaMetrics(context, shard, this::status);
    guard(() -> {
      journal.recover(raft, snapshots.latest());
      updateStatus();
    });
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(context.scheduler().nanoTime());
  }

  long member() {
    return member;
  }

  /** Returns the state of the replica at its latest tick or change of the leader. */
  ReplicaStatus status() {
    return status;
  }

  /**
   * Returns {@link ReplicaState#sizeBytes} as of the latest status; at least 1 if the replica has
   * stopped after further commands.
   */
  long stateBytes() {
    return stateBytes;
  }

  /**
   * Returns why the replica has stopped. It may be opened again after {@link
   * RuntimeFailure.Unavailable}.
   */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /** Returns the problem that an operator has to resolve, if there is one. */
  Optional<ReplicaFault> fault() {
    return reporter.fault();
  }

  /** Returns true if the replica has stopped in favour of another epoch, with its data intact. */
  boolean isSuperseded() {
    return failure instanceof ReplicaConflict conflict && conflict.isRecoverable();
  }

  /** Returns the first term of the group's epoch, if the data of this replica is to be deleted. */
  OptionalLong obsolete() {
    return obsolete;
  }

  private void submit(Runnable task) {
    executor.execute(() -> guard(task));
  }

  /** Stops the replica at the first exception: it must not go on with a state that may differ. */
  private void guard(Runnable task) {
    if (failure != null) {
      return;
    }
    try {
      task.run();
    } catch (OutOfMemoryError fatal) {
      failure = fatal; // Before anything that allocates.
      context
          .scheduler()
          .execute(() -> {
            throw fatal; // Ends the node.
          });
      fail(fatal);
    } catch (RuntimeException | Error thrown) {
      fail(thrown);
    }
  }

  private void fail(Throwable reason) {
    reporter.onFailure(reason, raft.lastPosition());
    stop(reason);
  }

  private void stop(Throwable reason) {
    failure = reason;
    stateBytes = Math.max(stateBytes, journal.lastCommandIndex() > measuredIndex ? 1 : 0);
    status = isSuperseded() ? ReplicaStatus.stoppedAt(raft.lastPosition()) : ReplicaStatus.NONE;
    requests.onLeadershipLost(RaftMember.NOBODY);
    context.onLeaderChange().run();
  }

  private void yieldToEpoch(long term) {
    if (raft.lastIndex() == 0
        || context.disk().isVolatile()
        || Epochs.replaces(term, raft.term(), journal.writtenSeconds())) {
      stopAsObsolete(term);
    } else {
      fail(ReplicaConflict.withRecovery(term));
    }
  }

  private void stopAsObsolete(long term) {
    reporter.onObsolete(term, raft);
    obsolete = OptionalLong.of(Epochs.startOf(term));
    stop(new RuntimeFailure.Unavailable("the replica is obsolete", RETRY_AFTER));
  }

  /** Stops the replica and releases its files. Deletes the snapshots if it is obsolete. */
  CompletionStage<Void> close() {
    executor.execute(() -> {
      if (closed.isDone()) {
        return;
      }
      guard(() -> stop(new RuntimeFailure.Unavailable("the replica is closed", RETRY_AFTER)));
      metrics.close();
      journal.close();
      snapshots.close();
      obsolete.ifPresent(_ -> snapshots.delete());
      closed.complete(null);
    });
    return closed;
  }

  // ---- requests ----

  void receive(ShardRequest.Raft request) {
    RaftMessage message = request.message();
    submit(() -> {
      if (Epochs.startOf(message.term()) <= raft.term()) {
        clock.onReceived(request, raft.term());
        raft.receive(message);
        stopIfFailedAlone(request);
      } else if (request.isFromLeader()) {
        yieldToEpoch(message.term());
      }
    });
  }

  /** Stops the replica if a leader that serves has applied the command that has failed here. */
  private void stopIfFailedAlone(ShardRequest.Raft request) {
    CommandFailure failed = state.failure();
    if (failed != null
        && request.timeMillis() > 0
        && request.message() instanceof RaftMessage.AppendEntries append
        && append.term() == raft.term()
        && append.leaderCommit() == raft.commitIndex()) {
      fail(failed);
    }
  }

  void tick() {
    submit(() -> {
      raft.tick(nowMillis());
      requests.addDueCommand();
      state.proposeSkipIfDue(raft);
      state.compact(raft, transfer);
      updateStatus();
    });
  }

  /** Runs an action with the Raft member, such as a change of the members. */
  void withRaft(Consumer<RaftMember> action) {
    submit(() -> action.accept(raft));
  }

  /** Starts the first election of this replica without waiting for the timeout. */
  void campaignOnce() {
    submit(() -> {
      if (!hadLeader) {
        hadLeader = true;
        raft.campaign();
      }
    });
  }

  /** Lets another member lead, see {@link LeaderRequests#transferTo}. */
  void transferLeadership(long to, boolean urgent) {
    submit(() -> requests.transferTo(to, urgent));
  }

  /** Tries until a deadline to have the group skip the command that has failed here. */
  void skip(CommandId command, long deadlineNanos) {
    submit(() -> state.requestSkip(command, deadlineNanos));
  }

  /** Runs an action that starts a new epoch, even if the replica {@link #isSuperseded}. */
  void recover(Consumer<RaftMember> action) {
    executor.execute(() -> {
      if (isSuperseded() && !closed.isDone()) {
        failure = null;
      }
      guard(() -> action.accept(raft));
    });
  }

  /** Marks the replica as obsolete if it has stopped with a {@link ReplicaConflict}. */
  void discardConflict() {
    executor.execute(() -> {
      if (failure instanceof ReplicaConflict conflict && !closed.isDone()) {
        stopAsObsolete(conflict.groupTerm());
      }
    });
  }

  /** Marks the replica as obsolete. */
  void discard() {
    submit(() -> stopAsObsolete(raft.term()));
  }

  /** Marks the replica as obsolete, unless it has entries after this row of the table. */
  void retire(PartitionTable.Row row) {
    submit(() -> {
      if (Epochs.startOf(row.term()) > raft.term()) {
        yieldToEpoch(row.term());
      } else if (raft.leaderId() == RaftMember.NOBODY
          && !row.version().isBefore(raft.lastPosition())
          && !row.includes(member)) {
        stopAsObsolete(row.term());
      }
    });
  }

  CompletionStage<ShardReply> execute(Command command) {
    PassiveStateMachine primary = state.machine().passive();
    if (primary == null || command.session() == CommandBatch.NEW_SESSION) {
      return request(new CompletableFuture<>(), reply -> requests.addCommand(command, reply));
    }
    return request(
        new CompletableFuture<>(),
        reply -> {
          PassiveStateMachine.Proposer proposer =
              update -> request(reply, _ -> requests.addCommand(command.withData(update), reply));
          if (!primary.execute(command.data(), proposer)) {
            reply.complete(ShardReply.Busy.INSTANCE);
          }
        });
  }

  CompletionStage<ShardReply> query(byte[] query) {
    return request(new CompletableFuture<>(), reply -> requests.addQuery(query, reply));
  }

  /** Accepts a request if this replica leads. Nothing is proposed before the end of the batch. */
  private CompletionStage<ShardReply> request(
      CompletableFuture<ShardReply> reply, Consumer<CompletableFuture<ShardReply>> accept) {
    executor.execute(() -> {
      CommandFailure failed = state.failure();
      if (raft.isLeader() && failed == null) {
        guard(() -> accept.accept(reply));
      }
      if (failure != null) {
        reply.completeExceptionally(
            new RuntimeFailure.Unavailable("a replica has stopped: " + failure, RETRY_AFTER));
      } else if (failed != null) {
        String advice = ReplicaFault.of(shard, failed, raft, member).advice();
        reply.completeExceptionally(new RuntimeFailure.Unavailable("it " + advice, RETRY_AFTER));
      } else if (!raft.isLeader()) {
        reply.complete(new ShardReply.NotLeader(raft.leaderId()));
      }
    });
    return reply;
  }

  private void finishBatch() {
    if (raft.isLeader() && !state.mayLead()) {
      raft.tick(nowMillis()); // Steps down.
    }
    requests.flush(!(transfer.isWriting() && state.compaction().outrunsSnapshot()));
    if (raft.leaderId() != status.leader() || requests.leads() != status.leads()) {
      updateStatus();
    }
  }

  private void updateStatus() {
    ReplicaStatus before = status;
    status = ReplicaStatus.of(raft, requests.leads());
    stateBytes = state.sizeBytes();
    measuredIndex = journal.lastCommandIndex();
    reporter.onStatus(state.failure(), raft, member);
    metrics.countElections(raft.elections());
    if (before.leader() != raft.leaderId()) {
      hadLeader = true;
      context.onLeaderChange().run();
    }
  }

  // ---- what the Raft member asks for ----

  @Override
  public void send(long to, RaftMessage message) {
    long timeMillis = clock.onSending(message, requests.leads());
    Consumer<RaftMessage> network =
        complete -> context.network().send(to, new ShardRequest.Raft(shard, complete, timeMillis));
    switch (message) {
      case InstallSnapshot install -> transfer.addData(install, network::accept);
      case SnapshotReply _ -> transfer.afterReceived(() -> network.accept(message));
      default -> network.accept(message);
    }
  }

  @Override
  public void saveTerm(long term, long votedFor) {
    journal.saveTerm(term, votedFor);
  }

  @Override
  public void append(long firstIndex, List<LogEntry> entries) {
    journal.append(firstIndex, entries, context.scheduler().currentTimeMillis());
  }

  @Override
  public long maxCachedBytes() {
    return state.compaction().maxCachedBytes();
  }

  @Override
  public List<LogEntry> read(long firstIndex, int maxBytes) {
    return journal.read(firstIndex, maxBytes);
  }

  @Override
  public void truncateFrom(long index) {
    journal.truncateFrom(index);
  }

  @Override
  public void truncateThrough(long index) {
    journal.truncateThrough(index);
  }

  @Override
  public void sync(Runnable then) {
    context.disk().onWritten();
    journal.sync(failed -> {
      failed.ifPresent(context.disk()::onFailure);
      submit(failed.isEmpty() ? then : () -> stop(failed.get()));
    });
  }

  @Override
  public void apply(long index, LogEntry entry) {
    List<ShardReply> replies = state.apply(index, entry);
    if (state.failure() != null) {
      requests.onLeadershipLost(RaftMember.NOBODY);
      return;
    }
    requests.onApplied(index, replies);
    if (!requests.leads() && raft.isLeader() && entry.term() == raft.term()) {
      requests.onLeadershipGained();
    }
  }

  @Override
  public boolean mayLead() {
    return state.mayLead();
  }

  @Override
  public void onLeadershipLost() {
    requests.onLeadershipLost(raft.leaderId());
  }

  @Override
  public @Nullable SnapshotMetadata latestSnapshot() {
    return snapshots.latest();
  }

  @Override
  public void receiveSnapshot(SnapshotMetadata snapshot, long offset, byte[] data) {
    context.disk().onWritten();
    transfer.receive(
        snapshot,
        offset,
        data,
        () -> submit(() -> raft.installSnapshot(requireNonNull(snapshots.latest()))));
  }

  @Override
  public void restore(SnapshotMetadata snapshot) {
    state.restore(snapshot);
  }
}

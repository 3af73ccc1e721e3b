package io.cusinart.sharding.internal.replica;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.internal.directory.Epochs;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.files.StateFiles;
import io.cusinart.sharding.internal.protocol.ReadRequest;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.internal.replica.ReplicaMessage.ChangeMembers;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Execute;
import io.cusinart.sharding.internal.replica.ReplicaMessage.FromPeer;
import io.cusinart.sharding.internal.replica.ReplicaMessage.MemberDied;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Propose;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Query;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Reconnected;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Recover;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Retire;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Signal;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Skip;
import io.cusinart.sharding.internal.replica.ReplicaMessage.SnapshotFailed;
import io.cusinart.sharding.internal.replica.ReplicaMessage.SnapshotReceived;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Synced;
import io.cusinart.sharding.internal.replica.ReplicaMessage.TransferLeadership;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.internal.storage.CommandBatch.Command;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftMember;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import io.cusinart.sharding.raft.RaftMessage.SnapshotReply;
import io.cusinart.sharding.raft.RaftSettings;
import io.cusinart.sharding.raft.SnapshotMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one shard: a Raft member with its log, its snapshots and the state
 * machine. It changes only in {@link #handle}, which its {@link ReplicaHost} calls with one message
 * at a time, and which never waits for a write. The other methods are thread-safe.
 */
public final class ShardReplica extends JournaledHost {

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private final int shard;
  private final long member;
  private final Consumer<ReplicaMessage> mailbox;
  private final SnapshotTransfer transfer;
  private final ReplicaState state;
  private final ReplicaReporter reporter;
  private final GroupClock clock;
  private final RaftMember raft;
  private final LeaderRequests requests;
  private final ReplicaWatches watches;
  private final ReplicaMetrics metrics;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private boolean hadLeader;

  /** True during a tick of an idle leader, and while a follower handles its heartbeat. */
  private boolean idle;

  /** The last command that {@link #stateBytes} accounts for. */
  private long measuredIndex;

  private volatile ReplicaStatus status = ReplicaStatus.NONE;
  private volatile boolean inUse;
  private volatile boolean closing;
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
    super(context, ReplicaFiles.open(context, table, shard, member));
    this.shard = shard;
    this.member = member;
    GroupConfiguration initial = table.initialMembersOf(shard);
    Consumer<RuntimeException> onFatal = failed -> tell(new SnapshotFailed(failed));
    var source = new GroupFileSource(context.network(), shard, member, this::status);
    this.state = new ReplicaState(context, stored, machines, source, onFatal);
    this.transfer = new SnapshotTransfer(snapshots, context.scheduler()::execute, onFatal, files());
    this.reporter = new ReplicaReporter(context.name(), shard);
    this.clock = new GroupClock(context.scheduler());
    this.raft =
        new RaftMember(
            member, initial, this, RaftSettings.DEFAULT, new Random(member + shard), nowMillis());
    this.requests = new LeaderRequests(raft, state.machine(), clock, context);
    this.watches = new ReplicaWatches(raft, state.machine(), state.isOnDisk());
    this.metrics = new ReplicaMetrics(context, shard, this::status);
    guard(() -> {
      journal.recover(raft, snapshots.latest());
      updateStatus();
    });
    this.mailbox = context.host().spawn(context.name() + "-" + shard, this::handle);
  }

  public long member() {
    return member;
  }

  public StateFiles files() {
    return state.files();
  }

  /** Returns the state of the replica at its latest tick or change of the leader. */
  public ReplicaStatus status() {
    return status;
  }

  /** Returns whether the replica leads and has recently served clients, as of the latest status. */
  public boolean isInUse() {
    return inUse;
  }

  /**
   * Returns {@link ReplicaState#sizeBytes} as of the latest status; at least 1 if the replica has
   * stopped after further commands.
   */
  public long stateBytes() {
    return stateBytes;
  }

  /**
   * Returns why the replica has stopped. It may be opened again after {@link
   * RuntimeFailure.Unavailable}.
   */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /** Returns the problem that an operator has to resolve, if there is one. */
  public Optional<ReplicaFault> fault() {
    return reporter.fault();
  }

  /** Returns true if the replica has stopped in favour of another epoch, with its data intact. */
  public boolean isSuperseded() {
    return failure instanceof ReplicaConflict conflict && conflict.isRecoverable();
  }

  /** Returns the first term of the group's epoch, if the data of this replica is to be deleted. */
  OptionalLong obsolete() {
    return obsolete;
  }

  /** Sends a message to this replica. */
  public void tell(ReplicaMessage message) {
    mailbox.accept(message);
  }

  private void handle(ReplicaMessage message) {
    if (message instanceof Recover && isSuperseded() && !closed.isDone()) {
      failure = null;
    }
    if (message instanceof ReplicaMessage.Request request) {
      onRequest(request);
    } else if (message == Signal.CLOSE) {
      onClose();
    } else if (failure == null) {
      guard(() -> handleWhileRunning(message));
    } else if (message == Signal.DISCARD_CONFLICT
        && failure instanceof ReplicaConflict conflict
        && !closed.isDone()) {
      stopAsObsolete(conflict.groupTerm());
    }
  }

  private void handleWhileRunning(ReplicaMessage message) {
    switch (message) {
      case FromPeer(var request) -> receive(request);
      case Synced(var failed, Runnable next) -> failed.ifPresentOrElse(this::stop, next);
      case Signal.END_OF_BATCH -> finishBatch();
      case Signal.TICK -> tick();
      case Signal.CAMPAIGN_ONCE -> campaignOnce();
      case Signal.DISCARD -> stopAsObsolete(raft.term());
      case SnapshotReceived _ -> raft.installSnapshot(requireNonNull(snapshots.latest()));
      case SnapshotFailed(Throwable cause) -> fail(cause);
      case Reconnected(long peer) -> raft.onReconnected(peer);
      case MemberDied(long peer, boolean first) -> raft.onMemberDied(peer, first);
      case ChangeMembers(var expected, var next) -> {
        if (raft.configuration().equals(expected)) {
          var _ = raft.changeConfiguration(next);
        }
      }
      case TransferLeadership(long to, boolean urgent) -> requests.transferTo(to, urgent);
      case Skip(CommandId command, long deadlineNanos) -> state.requestSkip(command, deadlineNanos);
      case Recover(long knownTerm) -> recover(knownTerm);
      case Retire(var row) -> retire(row);
      case Signal.DISCARD_CONFLICT, Signal.CLOSE -> {}
      case ReplicaMessage.Request _ -> throw new IllegalArgumentException("handled before");
    }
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
    watches.endAll();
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
    closing = true;
    tell(Signal.CLOSE);
    return closed;
  }

  private void onClose() {
    closing = true;
    if (closed.isDone()) {
      return;
    }
    guard(() -> stop(closedFailure()));
    metrics.close();
    files().close();
    journal.close();
    snapshots.close();
    obsolete.ifPresent(_ -> snapshots.delete());
    closed.complete(null);
  }

  private static RuntimeFailure closedFailure() {
    return new RuntimeFailure.Unavailable("the replica is closed", RETRY_AFTER);
  }

  private void receive(ShardRequest.Raft request) {
    RaftMessage message = request.message();
    if (Epochs.startOf(message.term()) <= raft.term()) {
      clock.onReceived(request, raft.term());
      idle = request.idle() && request.isFromLeader();
      raft.receive(state.admit(message));
      idle = false;
      watches.onReceived(message, nowMillis());
      stopIfFailedAlone(request);
    } else if (request.isFromLeader()) {
      yieldToEpoch(message.term());
    }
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

  private void tick() {
    idle = raft.isIdleLeader();
    raft.tick(nowMillis());
    idle = false;
    requests.addDueCommand();
    requests.reportSlowCommit(nowMillis());
    watches.tick(nowMillis());
    state.proposeSkipIfDue(raft);
    state.compact(raft, transfer);
    updateStatus();
  }

  private void campaignOnce() {
    if (!hadLeader) {
      hadLeader = true;
      raft.campaign();
    }
  }

  private void recover(long knownTerm) {
    reporter.onRecovery(raft.lastIndex());
    long now = context.scheduler().currentTimeMillis();
    raft.forceNewGroup(Epochs.next(Math.max(knownTerm, raft.term()), member, now));
  }

  private void retire(PartitionTable.Row row) {
    if (Epochs.startOf(row.term()) > raft.term()) {
      yieldToEpoch(row.term());
    } else if (raft.leaderId() == RaftMember.NOBODY
        && !row.version().isBefore(raft.lastPosition())
        && !row.includes(member)) {
      stopAsObsolete(row.term());
    }
  }

  // ---- requests ----

  public CompletionStage<ShardReply> execute(Command command) {
    var reply = new CompletableFuture<ShardReply>();
    return state.machine().passive() == null || command.session() == CommandBatch.NEW_SESSION
        ? ask(new Propose(command, reply))
        : ask(new Execute(command, reply));
  }

  public CompletionStage<ShardReply> query(byte[] query) {
    return ask(new Query(query, new CompletableFuture<>()));
  }

  public CompletionStage<ShardReply> watch(ReadRequest.Watch watch) {
    return ask(new ReplicaMessage.Watch(watch, new CompletableFuture<>()));
  }

  private CompletionStage<ShardReply> ask(ReplicaMessage.Request request) {
    tell(request);
    if (closing) {
      // The request may be behind CLOSE. One that was accepted before has its reply by then.
      var _ = closed.thenRun(() -> request.reply().completeExceptionally(closedFailure()));
    }
    return request.reply();
  }

  /** Accepts a request if this replica leads. Nothing is proposed before the end of the batch. */
  private void onRequest(ReplicaMessage.Request request) {
    CompletableFuture<ShardReply> reply = request.reply();
    CommandFailure failed = state.failure();
    if (request instanceof ReplicaMessage.Watch watch && failed == null && failure == null) {
      watches.accept(watch, nowMillis());
      return;
    } else if (raft.isLeader() && failed == null) {
      guard(() -> requests.accept(request, this::ask));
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
  }

  private void finishBatch() {
    if (raft.isLeader() && !state.mayLead()) {
      raft.tick(nowMillis()); // Steps down.
    }
    requests.flush(state.mayPropose(raft, transfer));
    if (state.isOnDisk()) {
      raft.announceCommit(); // Followers answer watches.
    }
    if (raft.leaderId() != status.leader() || requests.leads() != status.leads()) {
      updateStatus();
    }
  }

  private void updateStatus() {
    ReplicaStatus before = status;
    status = ReplicaStatus.of(raft, requests.leads());
    inUse = requests.isInUse();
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
    boolean mayWait = idle && !(message instanceof InstallSnapshot);
    Consumer<RaftMessage> network =
        complete ->
            context.network().send(to, new ShardRequest.Raft(shard, complete, timeMillis, mayWait));
    switch (message) {
      case InstallSnapshot install -> transfer.addData(install, network::accept);
      case SnapshotReply _ -> transfer.afterReceived(() -> network.accept(message));
      default -> network.accept(message);
    }
  }

  @Override
  public long maxCachedBytes() {
    return state.compaction().maxCachedBytes();
  }

  @Override
  public void sync(Runnable then) {
    context.disk().onWritten();
    journal.sync(failed -> {
      failed.ifPresent(context.disk()::onFailure);
      files().afterBacklog(() -> tell(new Synced(failed, then)));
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
  public void receiveSnapshot(SnapshotMetadata snapshot, long offset, byte[] data) {
    context.disk().onWritten();
    transfer.receive(snapshot, offset, data, this::tell);
  }

  @Override
  public void restore(SnapshotMetadata snapshot) {
    watches.endAll();
    state.restore(snapshot);
  }
}

package io.cusinart.sharding.replication;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.PassiveStateMachine;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftHost;
import io.cusinart.sharding.raft.RaftMember;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import io.cusinart.sharding.raft.SnapshotMetadata;
import io.cusinart.sharding.replication.CommandBatch.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replica of one shard: a Raft member with its log, its snapshots and the state
 * machine. All of it runs in one {@link ReplicaExecutor}, which never waits for the disk.
 * Thread-safe.
 */
final class ShardReplica implements RaftHost {

  private static final Logger LOG = LoggerFactory.getLogger(ShardReplica.class);
  private static final Duration DISK_RETRY = Duration.ofSeconds(1);
  private static final long DUE_INTERVAL_MILLIS = 100;

  /** A follower that lacks more entries than these gets the snapshot instead. */
  private static final long MAX_RETAINED_ENTRIES = 64;

  private final int shard;
  private final ReplicaContext context;
  private final ReplicaExecutor executor;
  private final RaftJournal journal;
  private final SnapshotStore snapshots;
  private final SnapshotTransfer transfer;
  private final SessionStateMachine machine;
  private final ProposalQueue proposals = new ProposalQueue();
  private final @Nullable PassiveStateMachine passive;
  private final GroupClock clock;
  private final RaftMember raft;

  private long appliedIndex;
  private long appliedTerm;
  private long nextDueMillis;

  /** True from the moment at which an entry of this leader's term is applied. */
  private boolean leads;

  private volatile ReplicaStatus status = ReplicaStatus.NONE;
  private volatile @Nullable Throwable failure;

  /**
   * Opens the replica with what is on the disk. Blocks.
   *
   * @param initial the members with which the group began; empty if this node joins later
   */
  ShardReplica(
      int shard,
      ReplicaContext context,
      GroupConfiguration initial,
      ReplicatedStateMachine machine) {
    this.shard = shard;
    this.context = context;
    this.executor = new ReplicaExecutor(context.threads(), () -> guard(this::finishBatch));
    this.journal = new RaftJournal(context.logs(), shard);
    this.snapshots = new SnapshotStore(context.snapshots(), shard);
    this.transfer = new SnapshotTransfer(snapshots, context.threads());
    this.machine = new SessionStateMachine(machine);
    this.passive = machine instanceof PassiveStateMachine primary ? primary : null;
    this.clock = new GroupClock(context.scheduler());
    this.raft =
        new RaftMember(
            context.member(),
            initial,
            this,
            context.raft(),
            new Random(context.member() + shard),
            nowMillis());
    journal.recover(raft, snapshots.latest());
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(context.scheduler().nanoTime());
  }

  /** Returns the state of the replica after its latest batch of tasks. */
  ReplicaStatus status() {
    return status;
  }

  /** Returns why the replica has stopped, if it has. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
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
    } catch (RuntimeException | Error thrown) {
      stop(thrown);
    }
  }

  private void stop(Throwable reason) {
    failure = reason;
    leads = false;
    status = ReplicaStatus.NONE;
    proposals.fail(RaftMember.NOBODY);
    LOG.error("the replica of shard [{}] has stopped; restart the node", shard, reason);
  }

  // ---- requests ----

  void receive(ShardRequest.Raft message) {
    submit(() -> {
      clock.hear(message.timeMillis());
      raft.receive(message.message());
    });
  }

  void tick() {
    submit(() -> {
      raft.tick(nowMillis());
      if (leads && clock.nowMillis() >= nextDueMillis) {
        nextDueMillis = clock.nowMillis() + DUE_INTERVAL_MILLIS;
        machine
            .dueCommand(clock.nowMillis())
            .ifPresent(due ->
                proposals.add(
                    new Command(CommandBatch.NO_SESSION, 0, 0, due), new CompletableFuture<>()));
      }
    });
  }

  /** Replaces a leader that is known to be dead, see {@link RaftMember#onMemberDied}. */
  void onMemberDied(long member, boolean first) {
    submit(() -> raft.onMemberDied(member, first));
  }

  void onReconnected(long member) {
    submit(() -> raft.onReconnected(member));
  }

  /** Runs an action with the Raft member, such as a change of the members. */
  void withRaft(Consumer<RaftMember> action) {
    submit(() -> action.accept(raft));
  }

  CompletionStage<ShardReply> execute(Command command) {
    PassiveStateMachine primary = passive;
    if (primary == null || command.session() == CommandBatch.NEW_SESSION) {
      return propose(command);
    }
    return request(reply -> {
      if (!primary.execute(
          command.data(),
          update -> propose(command.withData(update)).thenAccept(reply::complete))) {
        reply.complete(ShardReply.Busy.INSTANCE);
      }
    });
  }

  private CompletionStage<ShardReply> propose(Command command) {
    return request(reply -> proposals.add(command, reply));
  }

  CompletionStage<ShardReply> query(byte[] query) {
    return request(reply ->
        raft.read(index -> {
          if (index == RaftMember.REFUSED) {
            reply.complete(new ShardReply.NotLeader(raft.leaderId()));
          } else if (passive == null) {
            reply.complete(new ShardReply.Result(machine.query(query, clock.nowMillis())));
          } else {
            var _ =
                passive
                    .queryAsync(query, clock.nowMillis())
                    .thenAccept(data -> reply.complete(new ShardReply.Result(data)));
          }
        }));
  }

  private CompletionStage<ShardReply> request(Consumer<CompletableFuture<ShardReply>> action) {
    var reply = new CompletableFuture<ShardReply>();
    executor.execute(() -> {
      guard(() -> {
        if (raft.isLeader()) {
          action.accept(reply);
        }
      });
      if (failure != null || !raft.isLeader()) {
        reply.complete(new ShardReply.NotLeader(failure == null ? raft.leaderId() : 0));
      }
    });
    return reply;
  }

  private void finishBatch() {
    while (leads && proposals.isReady()) {
      List<Command> commands = proposals.take();
      proposals.proposed(raft.propose(new CommandBatch(clock.nowMillis(), commands).encode()));
    }
    if (raft.logBytes() > context.settings().snapshotBytes() || journal.needsTruncation()) {
      writeSnapshot();
    }
    status = ReplicaStatus.of(raft, leads);
  }

  /** Releases the files. The replica must not be used afterwards. */
  CompletionStage<Void> close() {
    var closed = new CompletableFuture<Void>();
    executor.execute(() -> {
      if (failure == null) {
        failure = new IllegalStateException("closed");
        leads = false;
        status = ReplicaStatus.NONE;
        proposals.fail(RaftMember.NOBODY);
      }
      journal.close();
      snapshots.close();
      closed.complete(null);
    });
    return closed;
  }

  // ---- what the Raft member asks for ----

  @Override
  public void send(long to, RaftMessage message) {
    long timeMillis = leads ? clock.nowMillis() : 0;
    if (message instanceof InstallSnapshot install) {
      transfer.addData(
          install,
          complete ->
              context.network().send(to, new ShardRequest.Raft(shard, complete, timeMillis)));
    } else {
      context.network().send(to, new ShardRequest.Raft(shard, message, timeMillis));
    }
  }

  @Override
  public void saveTerm(long term, long votedFor) {
    journal.saveTerm(term, votedFor);
  }

  @Override
  public void append(long firstIndex, List<LogEntry> entries) {
    journal.append(firstIndex, entries);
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
    journal.sync(failed -> onSynced(failed, then));
  }

  /** Waits while the disk is full; any other failure is final, since a retried fsync may lie. */
  private void onSynced(Optional<RuntimeFailure> failed, Runnable then) {
    if (failed.isEmpty()) {
      submit(then);
    } else if (failed.get() instanceof RuntimeFailure.Unavailable) {
      var _ = context.scheduler().after(DISK_RETRY, () -> submit(() -> sync(then)));
    } else {
      submit(() -> stop(failed.get()));
    }
  }

  @Override
  public void apply(long index, LogEntry entry) {
    appliedIndex = index;
    appliedTerm = entry.term();
    switch (entry.kind()) {
      case COMMANDS ->
          proposals.complete(index, machine.apply(index, CommandBatch.decode(entry.data())));
      case NO_OP -> {
        if (raft.isLeader() && entry.term() == raft.term()) {
          clock.start(machine.timeMillis());
          leads = true;
        }
      }
      case CONFIGURATION -> {} // the Raft member follows it from the moment it is appended
    }
  }

  @Override
  public void onLeadershipLost() {
    leads = false;
    proposals.fail(raft.leaderId());
  }

  // ---- snapshots ----

  private void writeSnapshot() {
    SnapshotMetadata latest = snapshots.latest();
    if (transfer.isWriting()
        || raft.isSendingSnapshot()
        || appliedIndex == (latest == null ? 0 : latest.index())) {
      return;
    }
    var metadata =
        new SnapshotMetadata(appliedIndex, appliedTerm, raft.configurationAt(appliedIndex), 0);
    transfer.write(metadata, machine.snapshot(), () -> submit(this::compact));
  }

  /** Cuts the log, but keeps the few entries that followers have not yet confirmed. */
  private void compact() {
    SnapshotMetadata latest = snapshots.latest();
    if (latest == null) {
      return;
    }
    long through = latest.index();
    for (long member : raft.configuration().members()) {
      long confirmed = raft.matchIndexOf(member).orElse(through);
      if (latest.index() - confirmed < MAX_RETAINED_ENTRIES) {
        through = Math.min(through, confirmed);
      }
    }
    raft.compact(through);
  }

  @Override
  public @Nullable SnapshotMetadata latestSnapshot() {
    return snapshots.latest();
  }

  @Override
  public void receiveSnapshot(SnapshotMetadata snapshot, long offset, byte[] data) {
    transfer.receive(snapshot, offset, data, () -> submit(() -> raft.installSnapshot(snapshot)));
  }

  @Override
  public void restore(SnapshotMetadata snapshot) {
    try (var content = snapshots.open(snapshot)) {
      machine.restore(content);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    appliedIndex = snapshot.index();
    appliedTerm = snapshot.term();
  }
}

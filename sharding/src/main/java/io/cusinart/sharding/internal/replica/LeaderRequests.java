package io.cusinart.sharding.internal.replica;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.PassiveStateMachine;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.SizeLimits;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.internal.storage.CommandBatch.Command;
import io.cusinart.sharding.internal.storage.ReplicaDisk;
import io.cusinart.sharding.raft.RaftMember;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The commands and queries that a replica serves while it leads. Those of one batch of tasks share
 * an append and a round of heartbeats. Not thread-safe.
 */
final class LeaderRequests {

  private static final int MAX_QUERIES = 50_000;
  private static final long SLOW_COMMIT_MILLIS = 500;

  /** Intervals at which the time is logged without a command, if there are queries and if not. */
  private static final long QUERIED_TIME_MILLIS = 5_000;

  private static final long IDLE_TIME_MILLIS = 60_000;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record WaitingQuery(byte[] data, CompletableFuture<ShardReply> reply) {}

  private final ReplicaDisk disk;
  private final RaftMember raft;
  private final SessionStateMachine machine;
  private final GroupClock clock;
  private final ProposalQueue proposals;
  private final TransferPolicy transfers = new TransferPolicy();

  /** Queries in the order of their arrival; the last {@link #newQueries} wait for no round yet. */
  private final Queue<WaitingQuery> queries = new ArrayDeque<>();

  private int newQueries;
  private boolean leads;
  private long successor = RaftMember.NOBODY;
  private long loggedMillis;
  private long queriedMillis;

  /** The entry whose commit is being timed, and since when. */
  private long awaitedIndex;

  private long awaitedMillis;

  LeaderRequests(
      RaftMember raft, SessionStateMachine machine, GroupClock clock, ReplicaContext context) {
    this.disk = context.disk();
    this.raft = raft;
    this.machine = machine;
    this.clock = clock;
    this.proposals = new ProposalQueue(context.settings().batching());
  }

  /** Returns true from the moment at which an entry of this leader's term is applied. */
  boolean leads() {
    return leads;
  }

  /** Returns whether this leader has served a command or query recently. */
  boolean isInUse() {
    return leads && transfers.isInUse(clock.nowMillis());
  }

  /** Reports an entry of this leader that waits long for its commit. Called at each tick. */
  void reportSlowCommit(long nowMillis) {
    if (!raft.isLeader() || raft.commitIndex() >= awaitedIndex) {
      awaitedIndex = raft.lastIndex();
      awaitedMillis = nowMillis;
    } else if (nowMillis - awaitedMillis >= SLOW_COMMIT_MILLIS) {
      disk.onSlowCommit();
    }
  }

  void onLeadershipGained() {
    clock.start(machine.timeMillis());
    transfers.onElected(clock.nowMillis());
    loggedMillis = machine.timeMillis();
    leads = true;
  }

  void onLeadershipLost(long leader) {
    leads = false;
    transfers.onFollowing(leader);
    proposals.fail(leader);
    for (WaitingQuery each; (each = queries.poll()) != null; ) {
      each.reply.complete(new ShardReply.NotLeader(leader));
    }
    newQueries = 0;
  }

  /**
   * Accepts a client's request.
   *
   * @param mailbox receives the update that a passive state machine proposes, on any thread
   */
  void accept(
      ReplicaMessage.Request request,
      Function<ReplicaMessage.Request, CompletionStage<ShardReply>> mailbox) {
    switch (request) {
      case ReplicaMessage.Propose(Command command, var reply) -> addCommand(command, reply);
      case ReplicaMessage.Query(byte[] query, var reply) -> addQuery(query, reply);
      case ReplicaMessage.Watch _ -> throw new IllegalArgumentException("needs no leader");
      case ReplicaMessage.Execute(Command command, var reply) -> {
        PassiveStateMachine.Proposer proposer =
            update ->
                mailbox.apply(new ReplicaMessage.Propose(command.withData(update.clone()), reply));
        if (!requireNonNull(machine.passive()).execute(command.data(), proposer)) {
          reply.complete(ShardReply.Busy.INSTANCE);
        }
      }
    }
  }

  private void addCommand(Command command, CompletableFuture<ShardReply> reply) {
    if (command.data().length > SizeLimits.MAX_REQUEST_BYTES) {
      reply.completeExceptionally(SizeLimits.requestTooLarge(command.data()));
    } else {
      proposals.add(machine.prepare(command), reply);
    }
  }

  void addDueCommand() {
    if (leads) {
      machine
          .dueCommand(clock.nowMillis())
          .ifPresent(due ->
              addCommand(
                  new Command(CommandBatch.NO_SESSION, 0, 0, due), new CompletableFuture<>()));
    }
  }

  private void addQuery(byte[] query, CompletableFuture<ShardReply> reply) {
    if (queries.size() >= MAX_QUERIES) {
      reply.complete(ShardReply.Busy.INSTANCE);
    } else {
      queries.add(new WaitingQuery(query, reply));
      newQueries++;
    }
  }

  /**
   * Holds commands back until another member has all entries, and lets it take over.
   *
   * @param urgent whether this node cannot go on leading
   */
  void transferTo(long member, boolean urgent) {
    // If all disks are slow, the leadership would move back and forth, with an election each time.
    if (leads
        && !disk.isSlowLikeOthers()
        && transfers.tryStart(member, urgent, clock.nowMillis())) {
      successor = member;
      logHandover(clock.nowMillis());
    }
  }

  private void logHandover(long now) {
    PassiveStateMachine passive = machine.passive();
    for (byte[] data : passive == null ? List.<byte[]>of() : passive.handOver(now)) {
      var command = new Command(CommandBatch.NO_SESSION, 0, 0, data);
      var _ = raft.propose(new CommandBatch(now, List.of(command)).encode());
    }
  }

  /** Passes the queries that have arrived to the Raft member, and the commands if they may go. */
  void flush(boolean mayPropose) {
    if (!leads) {
      if (!raft.isLeader() && raft.leaderId() != RaftMember.NOBODY) {
        transfers.onFollowing(raft.leaderId());
      }
      return;
    }
    if (newQueries > 0) {
      startRead();
    }
    long now = clock.nowMillis();
    if (!transfers.isHolding(now)) {
      while (mayPropose && proposals.isReady()) {
        var _ = raft.propose(proposals.takeEntries(raft.lastIndex() + 1, now));
        loggedMillis = now;
        transfers.onUsed(now);
      }
      logTimeIfDue(now);
    } else if (raft.transferLeadership(successor)) {
      successor = RaftMember.NOBODY;
    }
  }

  /** Logs a batch without commands, since only logged time survives a restart of all replicas. */
  private void logTimeIfDue(long now) {
    if (now - loggedMillis
        >= (queriedMillis > loggedMillis ? QUERIED_TIME_MILLIS : IDLE_TIME_MILLIS)) {
      loggedMillis = now;
      var _ = raft.propose(new CommandBatch(now, List.of()).encode());
    }
  }

  /** Answers the new queries as of now: a majority will have heard this time by then. */
  private void startRead() {
    long timeMillis = clock.nowMillis();
    queriedMillis = timeMillis;
    transfers.onUsed(timeMillis);
    int count = newQueries;
    newQueries = 0;
    raft.read(index -> {
      for (int i = 0; i < count && leads && index != RaftMember.REFUSED; i++) {
        answer(queries.remove(), timeMillis);
      }
    });
  }

  private void answer(WaitingQuery query, long timeMillis) {
    var _ =
        machine
            .query(query.data, timeMillis)
            .whenComplete((data, failed) -> {
              if (data != null) {
                SizeLimits.complete(query.reply, new ShardReply.Result(data));
              } else {
                query.reply.completeExceptionally(
                    new RuntimeFailure.Invalid(
                        "the state machine cannot answer the query: " + failed));
              }
            });
  }

  void onApplied(long index, List<ShardReply> replies) {
    proposals.complete(index, replies);
  }
}

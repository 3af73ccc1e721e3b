package io.cusinart.sharding.internal.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.SizeLimits;
import io.cusinart.sharding.raft.RaftMember;
import io.cusinart.sharding.raft.RaftMessage;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The watches that wait for a replica's state machine. Not thread-safe, but they may be answered on
 * any thread.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Replies are compared by identity.
final class ReplicaWatches {

  private static final int MAX_WATCHES = 50_000;

  /** Time after which a follower that lacks committed entries leaves watches to the leader. */
  private static final long MAX_LAG_MILLIS = 500;

  private static final ShardReply NOTHING_NEW = new ShardReply.Result(new byte[0]);

  private final RaftMember raft;
  private final SessionStateMachine machine;
  private final boolean onFollowers;

  /** The deadline of each watch, by its reply. */
  private final Map<CompletableFuture<ShardReply>, Long> open = new ConcurrentHashMap<>();

  /** An index that the leader has reported as committed, and when. */
  private long awaitedIndex;

  private long awaitedMillis;

  ReplicaWatches(RaftMember raft, SessionStateMachine machine, boolean onFollowers) {
    this.raft = raft;
    this.machine = machine;
    this.onFollowers = onFollowers;
  }

  /** Notes how far the leader is. */
  void onReceived(RaftMessage message, long nowMillis) {
    if (raft.commitIndex() >= awaitedIndex) {
      awaitedMillis = nowMillis;
      awaitedIndex =
          switch (message) {
            case RaftMessage.AppendEntries append -> append.leaderCommit();
            case RaftMessage.InstallSnapshot install -> install.snapshot().index();
            default -> 0;
          };
    }
  }

  private boolean isCurrent(long nowMillis) {
    return raft.isLeader()
        || (onFollowers
            && raft.leaderId() != RaftMember.NOBODY
            && (raft.commitIndex() >= awaitedIndex || nowMillis - awaitedMillis <= MAX_LAG_MILLIS));
  }

  void accept(ReplicaMessage.Watch request, long nowMillis) {
    CompletableFuture<ShardReply> reply = request.reply();
    if (!isCurrent(nowMillis)) {
      reply.complete(new ShardReply.NotLeader(raft.leaderId()));
    } else if (open.size() >= MAX_WATCHES) {
      reply.complete(ShardReply.Busy.INSTANCE);
    } else {
      CompletableFuture<byte[]> answer =
          machine.watch(request.watch().query()).toCompletableFuture();
      open.put(reply, nowMillis + request.watch().waitMillis());
      var _ = answer.whenComplete((data, failed) -> complete(reply, data, failed));
      var _ =
          reply.whenComplete((_, _) -> {
            open.remove(reply);
            answer.cancel(false);
          });
    }
  }

  private static void complete(
      CompletableFuture<ShardReply> reply, byte[] data, @Nullable Throwable failed) {
    if (failed == null) {
      SizeLimits.complete(reply, new ShardReply.Result(SessionStateMachine.copyOf(data)));
    } else if (!reply.isDone()) {
      reply.completeExceptionally(
          PeerClient.causeOf(failed) instanceof RuntimeFailure explained
              ? explained
              : new RuntimeFailure.Invalid("the state machine cannot answer the watch: " + failed));
    }
  }

  /** Ends the watches whose time is over, and all if the replica is no longer current. */
  void tick(long nowMillis) {
    boolean current = isCurrent(nowMillis);
    open.forEach((reply, deadline) -> {
      if (!current || deadline <= nowMillis) {
        reply.complete(NOTHING_NEW);
      }
    });
  }

  void endAll() {
    open.keySet().forEach(each -> each.complete(NOTHING_NEW));
  }
}

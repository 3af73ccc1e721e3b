package io.cusinart.sharding.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.raft.RaftMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One request to the leader of a shard, sent again until it has a reply or its time is over. Every
 * attempt carries the same session and number, so that the command is applied at most once.
 * Thread-safe: the thread that ends an attempt takes the next step.
 *
 * <p>Remembers whether an attempt may have been carried out: only without one is the failure {@link
 * RuntimeFailure.Unavailable}. Has no timer while it waits for a reply; see {@link #check}.
 */
final class ShardCall {

  private static final long MIN_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long PAUSE_STEP_MILLIS = 5;
  private static final long MAX_PAUSE_MILLIS = 200;

  /** Maximum number of redirections to another leader that are followed without a pause. */
  private static final int MAX_REDIRECTIONS = 3;

  private record Attempt(long target) {}

  private final ShardRequest request;
  private final ShardRouter router;
  private final Scheduler scheduler;
  private final long deadlineNanos;
  private final long graceNanos;
  private final long tableNumber;
  private final CompletableFuture<ShardReply> result = new CompletableFuture<>();
  private final AtomicReference<@Nullable Attempt> underWay = new AtomicReference<>();

  private long attemptNanos = MIN_ATTEMPT_NANOS;
  private int pauses;
  private int redirections;
  private boolean mayHaveRun;
  private String lastProblem =
      "no node of it is known; the shards begin when all workers (cluster.size) have opened them";

  /** Creates a call whose deadline is later by the grace once a command may have been applied. */
  ShardCall(
      ShardRequest request,
      ShardRouter router,
      Scheduler scheduler,
      long deadlineNanos,
      long graceNanos) {
    this.request = request;
    this.router = router;
    this.scheduler = scheduler;
    this.deadlineNanos = deadlineNanos;
    this.graceNanos = graceNanos;
    this.tableNumber = router.tableNumber();
  }

  /** Starts the call. The reply is a result, an opened session or the end of the session. */
  void start(BiConsumer<ShardReply, Throwable> then) {
    var _ = result.whenComplete(then);
    attempt(router.leaderOf(request.shard()));
  }

  /** Returns the number of the command in its session; 0 for any other request. */
  long number() {
    return request instanceof ShardRequest.Execute execute ? execute.command().number() : 0;
  }

  boolean isDone() {
    return result.isDone();
  }

  /** Returns whether an attempt may have been carried out, although there was no reply. */
  boolean mayHaveRun() {
    return mayHaveRun;
  }

  private long endNanos() {
    return mayHaveRun && number() > 0 ? deadlineNanos + graceNanos : deadlineNanos;
  }

  /** Gives up the attempt under way if the time is over or another member leads by now. */
  void check(long leader, long nowNanos) {
    Attempt attempt = underWay.get();
    if (attempt == null) {
      return;
    }
    boolean replaced = leader != RaftMember.NOBODY && leader != attempt.target;
    if ((replaced || nowNanos - endNanos() >= 0) && underWay.compareAndSet(attempt, null)) {
      mayHaveRun = true;
      lastProblem = replaced ? "its leader changed" : "its leader is too slow or has no majority";
      attempt(leader);
    }
  }

  /** Ends the call because this node closes its shards. */
  void abort() {
    result.completeExceptionally(failure("the shards were closed on this node", true));
  }

  private void attempt(long leader) {
    long remaining = endNanos() - scheduler.nanoTime();
    long target = leader == RaftMember.NOBODY ? anyMember() : leader;
    if (remaining <= 0 || isDone()) {
      result.completeExceptionally(failure(lastProblem, mayHaveRun));
    } else if (number() > 0 && router.tableNumber() != tableNumber) {
      result.complete(ShardReply.SessionEnded.INSTANCE);
    } else if (target == RaftMember.NOBODY) {
      retryAfterPause();
    } else {
      // A second attempt discards the reply to the first, and only helps to find another leader.
      boolean watched = router.isFollowedHere(request.shard(), target);
      long nanos = watched ? remaining : Math.min(attemptNanos, remaining);
      send(new Attempt(target), Duration.ofNanos(nanos));
    }
  }

  private void send(Attempt attempt, Duration timeout) {
    underWay.set(attempt);
    var _ =
        router
            .send(attempt.target, request, timeout)
            .whenComplete((reply, failed) -> {
              if (!underWay.compareAndSet(attempt, null)) {
                return;
              }
              if (failed == null) {
                onReply(attempt.target, reply);
              } else {
                onFailure(attempt.target, PeerClient.causeOf(failed));
              }
            });
  }

  /** Asks the members of the shard in turn while nobody names a leader. */
  private long anyMember() {
    List<Long> members = router.candidatesOf(request.shard());
    return members.isEmpty() ? RaftMember.NOBODY : members.get(pauses % members.size());
  }

  private void onReply(long target, ShardReply reply) {
    switch (reply) {
      case ShardReply.Result _, ShardReply.SessionOpened _, ShardReply.SessionEnded _ -> {
        router.onLeader(request.shard(), target);
        result.complete(reply);
      }
      case ShardReply.NotLeader redirection -> follow(target, redirection);
      case ShardReply.Unknown _ -> {
        mayHaveRun = true;
        lastProblem = "its leader changed";
        retryAfterPause();
      }
      case ShardReply.Busy _ -> {
        lastProblem = "too many commands wait";
        retryAfterPause();
      }
    }
  }

  private void follow(long target, ShardReply.NotLeader redirection) {
    long leader = redirection.leader() == target ? RaftMember.NOBODY : redirection.leader();
    router.onRedirection(
        request.shard(), target, new ShardReply.NotLeader(leader, redirection.term()));
    lastProblem = "it has no leader";
    if (leader != RaftMember.NOBODY && redirections++ < MAX_REDIRECTIONS) {
      attempt(leader);
    } else {
      retryAfterPause();
    }
  }

  private void onFailure(long target, Throwable cause) {
    if (cause instanceof RuntimeFailure.Invalid) {
      result.completeExceptionally(cause);
      return;
    }
    if (!(cause instanceof RuntimeFailure.Unavailable)) {
      mayHaveRun = true;
      attemptNanos = Math.min(2 * attemptNanos, MAX_ATTEMPT_NANOS);
    }
    // A query or the opening of a session changes no state, even if it was carried out.
    lastProblem =
        number() == 0 && cause instanceof RuntimeFailure.Indeterminate
            ? "its leader is too slow or cannot be reached"
            : String.valueOf(cause.getMessage());
    if (router.leaderOf(request.shard()) == target) {
      router.onLeader(request.shard(), RaftMember.NOBODY);
    }
    retryAfterPause();
  }

  private void retryAfterPause() {
    redirections = 0;
    pauses++;
    var pause = Duration.ofMillis(Math.min((pauses + 1) * PAUSE_STEP_MILLIS, MAX_PAUSE_MILLIS));
    var _ = scheduler.after(pause, this::retry);
  }

  /**
   * Tries again, unless the time left is so short that a refusal could be taken for a lost reply.
   */
  private void retry() {
    long remaining = endNanos() - scheduler.nanoTime();
    if (remaining
        < TimeUnit.MILLISECONDS.toNanos(Math.min(pauses * PAUSE_STEP_MILLIS, MAX_PAUSE_MILLIS))) {
      var _ =
          scheduler.after(
              Duration.ofNanos(Math.max(0, remaining)),
              () -> result.completeExceptionally(failure(lastProblem, mayHaveRun)));
    } else {
      attempt(router.leaderOf(request.shard()));
    }
  }

  private RuntimeFailure failure(String problem, boolean uncertain) {
    String text = "shard %d did not reply: %s".formatted(request.shard(), problem);
    return number() > 0 && uncertain
        ? new RuntimeFailure.Indeterminate(text)
        : new RuntimeFailure.Unavailable(text, Duration.ofSeconds(1));
  }
}

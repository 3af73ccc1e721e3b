package io.cusinart.sharding.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.internal.protocol.SizeLimits;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.internal.storage.CommandBatch.Command;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands and queries of this node to the leader of one shard. The shard knows this
 * client by a session, in which the commands are numbered (thesis 6.3). Thread-safe.
 */
public final class ShardClient {

  private static final int MAX_OPEN_CALLS = 100_000;

  /**
   * Command numbers start from the wall-clock time. After a recovery a new session may get the
   * number of a lost one, and its commands must not be mistaken for those of the former client.
   */
  private static final long NUMBERS_PER_MILLI = 1 << 14;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Submission(
      byte[] data, long deadlineNanos, long graceNanos, CompletableFuture<byte[]> result) {

    /** Fails the result in the way of a dependent stage, which callers unwrap. */
    void fail(Throwable cause) {
      result.completeExceptionally(new CompletionException(cause));
    }
  }

  private final int shard;
  private final ShardRouter router;
  private final Scheduler scheduler;
  private final long timeoutNanos;

  /** The calls of commands by ascending number, and all other calls; some may have ended. */
  private final Queue<ShardCall> commands = new ArrayDeque<>();

  private final Queue<ShardCall> otherCalls = new ArrayDeque<>();

  /** The commands that wait for the session, which the first of them opens. */
  private List<Submission> waiting = new ArrayList<>();

  private long session = CommandBatch.NO_SESSION;
  private long tableOfSession;
  private long nextNumber = 1;
  private boolean closed;

  public ShardClient(int shard, ShardRouter router, Scheduler scheduler, Duration timeout) {
    this.shard = shard;
    this.router = router;
    this.scheduler = scheduler;
    this.timeoutNanos = timeout.toNanos();
  }

  public CompletionStage<byte[]> query(byte[] query) {
    Submission submission = newSubmission(query, Duration.ZERO);
    prepareQuery(submission).run();
    return submission.result;
  }

  public CompletionStage<byte[]> execute(byte[] command) {
    return execute(command, Duration.ZERO);
  }

  /** Sends a command, and waits for this much longer if it may have been applied. */
  public CompletionStage<byte[]> execute(byte[] command, Duration grace) {
    Submission submission = newSubmission(command, grace);
    prepareCommand(submission).run();
    return submission.result;
  }

  private Submission newSubmission(byte[] data, Duration grace) {
    return new Submission(
        data, scheduler.nanoTime() + timeoutNanos, grace.toNanos(), new CompletableFuture<>());
  }

  /** Registers a query. Returns what remains to be done without the lock. */
  private synchronized Runnable prepareQuery(Submission query) {
    RuntimeFailure refusal = findRefusal(query);
    if (refusal != null) {
      return () -> query.fail(refusal);
    }
    ShardCall call = addCall(otherCalls, new ShardRequest.Query(shard, query.data), query);
    return () -> call.start((reply, failed) -> complete(query, reply, failed));
  }

  /**
   * Numbers a command, or lets it wait for the session. Returns what remains to be done without the
   * lock.
   */
  private synchronized Runnable prepareCommand(Submission command) {
    RuntimeFailure refusal = findRefusal(command);
    if (refusal != null) {
      return () -> command.fail(refusal);
    }
    if (session == CommandBatch.NO_SESSION || tableOfSession != router.tableNumber()) {
      waiting.add(command);
      return waiting.size() == 1 ? prepareSession(command) : () -> {};
    }
    long lowestOpen = commands.isEmpty() ? nextNumber : commands.element().number();
    var numbered = new Command(session, nextNumber++, lowestOpen, command.data);
    ShardCall call = addCall(commands, new ShardRequest.Execute(shard, numbered), command);
    return () ->
        call.start((reply, failed) -> {
          if (reply instanceof ShardReply.SessionEnded) {
            repeat(command, numbered.session(), call.mayHaveRun());
          } else {
            complete(command, reply, failed);
          }
        });
  }

  private @Nullable RuntimeFailure findRefusal(Submission submission) {
    removeEnded(commands);
    removeEnded(otherCalls);
    if (submission.data.length > SizeLimits.MAX_REQUEST_BYTES) {
      return SizeLimits.requestTooLarge(submission.data);
    }
    if (closed || commands.size() + otherCalls.size() + waiting.size() >= MAX_OPEN_CALLS) {
      return new RuntimeFailure.Unavailable(
          closed
              ? "the shards are closed on this node"
              : "%d calls of this node to shard %d are open, the limit; wait for their replies"
                  .formatted(MAX_OPEN_CALLS, shard),
          Duration.ofSeconds(1));
    }
    return null;
  }

  private static void removeEnded(Queue<ShardCall> calls) {
    while (!calls.isEmpty() && calls.element().isDone()) {
      var _ = calls.remove();
    }
  }

  private ShardCall addCall(Queue<ShardCall> calls, ShardRequest request, Submission submission) {
    var call =
        new ShardCall(request, router, scheduler, submission.deadlineNanos, submission.graceNanos);
    calls.add(call);
    return call;
  }

  private static void complete(Submission submission, ShardReply reply, Throwable failed) {
    if (reply instanceof ShardReply.Result(byte[] data)) {
      submission.result.complete(data);
    } else {
      submission.fail(failed);
    }
  }

  private Runnable prepareSession(Submission first) {
    var command = new Command(CommandBatch.NEW_SESSION, 0, 0, new byte[0]);
    ShardCall call = addCall(otherCalls, new ShardRequest.Execute(shard, command), first);
    return () ->
        call.start((reply, failed) -> {
          for (Submission each : takeWaiting(reply)) {
            boolean expired = each.deadlineNanos - scheduler.nanoTime() <= 0;
            if (failed instanceof RuntimeFailure.Invalid || (failed != null && expired)) {
              complete(each, reply, failed);
            } else {
              prepareCommand(each).run();
            }
          }
        });
  }

  private synchronized List<Submission> takeWaiting(ShardReply reply) {
    if (reply instanceof ShardReply.SessionOpened(long opened)) {
      session = opened;
      nextNumber = Math.max(nextNumber, scheduler.currentTimeMillis() * NUMBERS_PER_MILLI);
      tableOfSession = router.tableNumber();
    }
    List<Submission> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }

  /** Sends a command in a new session, unless the ended one may have carried it out. */
  private void repeat(Submission command, long ended, boolean mayHaveRun) {
    synchronized (this) {
      if (session == ended) {
        session = CommandBatch.NO_SESSION;
      }
    }
    if (mayHaveRun) {
      command.fail(
          new RuntimeFailure.Indeterminate(
              "shard %d no longer has the reply to this command, which may have been applied; read the state before you retry"
                  .formatted(shard)));
    } else {
      prepareCommand(command).run();
    }
  }

  /** Lets the open calls notice their deadline and a new leader. */
  public void tick(long nowNanos) {
    for (ShardCall each : openCalls()) {
      each.check(router.leaderOf(shard), nowNanos);
    }
  }

  private synchronized List<ShardCall> openCalls() {
    if (commands.isEmpty() && otherCalls.isEmpty()) {
      return List.of();
    }
    commands.removeIf(ShardCall::isDone);
    otherCalls.removeIf(ShardCall::isDone);
    return Stream.concat(commands.stream(), otherCalls.stream()).toList();
  }

  /** Ends the open calls and refuses further ones. */
  public void close() {
    synchronized (this) {
      closed = true;
    }
    openCalls().forEach(ShardCall::abort);
  }
}

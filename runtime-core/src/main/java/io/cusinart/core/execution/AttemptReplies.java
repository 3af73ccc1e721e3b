package io.cusinart.core.execution;

import io.cusinart.api.Stages;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.ReplySender;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the replies of one attempt in their order. A result is held until a second worker has the
 * attempt's writes to replicated state, and until the program has printed its output, while its
 * thread goes on to other work. Thread-safe.
 */
final class AttemptReplies {
  private static final Logger LOG = LoggerFactory.getLogger(AttemptReplies.class);
  private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

  /** The size of the held replies above which the body waits with them, to limit their memory. */
  private static final int MAX_HELD_BYTES = 256 * 1_024;

  private final AttemptBody body;
  private final ReplySender sender;

  /** Completes when all replies so far were sent. */
  private volatile CompletableFuture<Void> sent = NOW;

  /** Guarded by this object. */
  private long heldBytes;

  AttemptReplies(AttemptBody body, ReplySender sender) {
    this.body = body;
    this.sender = sender;
  }

  /** Sends a report that must survive this JVM, and waits until it has left the process. */
  void reportStart(Reply.Reported report) {
    sender.tellAndFlush(report);
  }

  /**
   * Sends a reply that others will follow. The early results of a batch wait for the regular
   * replication, so that a batch asks a second worker only once.
   */
  void send(Reply reply) {
    AttemptWrites writes = body.writesIfAny();
    if (writes == null) {
      sendInOrder(reply);
    } else if (reply instanceof Reply.Partial) {
      sendResult(reply, writes, writes.whenReplicated());
    } else {
      var _ = sendAfter(NOW, writes.addTo(reply));
    }
  }

  /** Sends the last reply. */
  void sendLast(Reply reply) {
    AttemptWrites writes = body.writesIfAny();
    if (writes == null) {
      sendInOrder(reply);
    } else {
      sendResult(reply, writes, writes.end());
    }
  }

  /** Holds all later replies until a stage has completed, which it must do soon. */
  void holdUntil(CompletableFuture<Void> condition) {
    if (!condition.isDone()) {
      append(condition, () -> {});
    }
  }

  private void sendInOrder(Reply reply) {
    if (sent.isDone()) {
      sender.tell(reply);
    } else if (sendAfter(NOW, reply) > MAX_HELD_BYTES && hasResults(reply)) {
      awaitSent();
    }
  }

  /** Other replies are small, and may come from threads that must not block. */
  private static boolean hasResults(Reply reply) {
    return reply instanceof Reply.WithWrites both
        ? hasResults(both.reply())
        : reply instanceof Reply.Completed
            || reply instanceof Reply.Partial
            || reply instanceof Reply.Finished;
  }

  private void awaitSent() {
    try {
      Stages.join(sent);
    } catch (CancellationException _) {
      // The attempt was cancelled, and produces no further results.
    }
  }

  private void sendResult(Reply reply, AttemptWrites writes, CompletableFuture<Void> replicated) {
    if (sendAfter(replicated, writes.addTo(reply)) > MAX_HELD_BYTES) {
      writes.pauseBody();
    }
  }

  /** Returns the size of the replies that are held afterwards. */
  private long sendAfter(CompletableFuture<Void> condition, Reply reply) {
    if (condition.isDone() && sent.isDone()) {
      sender.tell(reply);
      return 0;
    }
    int bytes = ReplyCodec.INSTANCE.weigh(reply);
    long held = addHeldBytes(bytes);
    append(
        condition,
        () -> {
          var _ = addHeldBytes(-bytes);
          sender.tell(reply);
        });
    return held;
  }

  private synchronized long addHeldBytes(int bytes) {
    heldBytes += bytes;
    return heldBytes;
  }

  /** Runs an action when all replies so far were sent. */
  void afterAll(Runnable action) {
    if (sent.isDone()) {
      action.run();
    } else {
      append(NOW, action);
    }
  }

  private void append(CompletableFuture<Void> condition, Runnable action) {
    // The action must not run under the lock, because a local submitter takes locks of its own.
    var unlocked = new CompletableFuture<Void>();
    synchronized (this) {
      sent =
          CompletableFuture.allOf(sent, condition, unlocked)
              .thenRun(action)
              .exceptionally(AttemptReplies::logFailure);
    }
    unlocked.complete(null);
  }

  private static @Nullable Void logFailure(Throwable failed) {
    LOG.error("The reply of a task could not be sent", failed);
    return null;
  }
}

package io.cusinart.core.execution;

import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.transport.resumption.Outage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Replies that wait for the next channel to a member, or for room in its channel. Later replies to
 * the same attempt wait behind them. Thread-safe.
 */
final class DeferredReplies {

  /** The estimated memory of a reply in addition to its weight. */
  private static final int OVERHEAD_BYTES = 128;

  private record Deferred(ActorReplies submitter, Reply reply, long sinceNanos, Outage until) {

    long bytes() {
      return (long) ReplyCodec.INSTANCE.weigh(reply) + OVERHEAD_BYTES;
    }

    boolean hasExpired(long nowNanos) {
      Outage stage = Outage.after(nowNanos - sinceNanos);
      return stage == until || stage == Outage.PERMANENT;
    }

    boolean isFor(LongPredicate submitters) {
      return submitters.test(reply.key().task().submitter());
    }
  }

  private final long maxBytes;

  /** The number of waiting replies of each attempt. Changed only under the lock of this. */
  private final Map<AttemptKey, Integer> counts = new ConcurrentHashMap<>();

  // Guarded by this.
  private final Deque<Deferred> waiting = new ArrayDeque<>();
  private long bytes;

  /** Creates a store for replies up to this total size, or for a single one of any size. */
  DeferredReplies(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Tests if no reply waits. */
  boolean isEmpty() {
    return counts.isEmpty();
  }

  /** Tests if a reply to this attempt waits. */
  boolean hasRepliesTo(AttemptKey attempt) {
    return !counts.isEmpty() && counts.containsKey(attempt);
  }

  /** Tests if no reply waits for a submitter with one of these incarnations. */
  synchronized boolean holdsNothingFor(LongPredicate submitters) {
    return waiting.stream().noneMatch(deferred -> deferred.isFor(submitters));
  }

  /**
   * Defers a reply that an actor message cannot carry, or that must not pass an earlier one.
   * Returns false if the caller must send it now, because it need not wait or the store is full.
   */
  boolean deferIfNeeded(ActorReplies submitter, Reply reply) {
    return submitter.carries(reply)
        ? hasRepliesTo(reply.key()) && add(submitter, reply, Outage.LASTING)
        : add(submitter, reply, Outage.PERMANENT);
  }

  /**
   * Defers a reply. Returns false if the store is full.
   *
   * @param until the stage at which the reply stops waiting for a channel
   */
  synchronized boolean add(ActorReplies submitter, Reply reply, Outage until) {
    var deferred = new Deferred(submitter, reply, System.nanoTime(), until);
    if (bytes > 0 && bytes + deferred.bytes() > maxBytes) {
      return false;
    }
    waiting.add(deferred);
    bytes += deferred.bytes();
    counts.merge(reply.key(), 1, Integer::sum);
    return true;
  }

  /** Sends the replies that wait for this submitter, in order, until the channel rejects one. */
  synchronized void sendWaiting(ReplySender submitter, Predicate<Reply> channel) {
    Iterator<Deferred> all = waiting.iterator();
    while (all.hasNext()) {
      Deferred deferred = all.next();
      if (deferred.submitter().equals(submitter)) {
        if (!channel.test(deferred.reply())) {
          return;
        }
        all.remove();
        countRemoval(deferred);
      }
    }
  }

  /**
   * Sends the replies that have waited long enough as actor messages, with an error in place of
   * each that is too large.
   */
  synchronized void sendExpired(long nowNanos) {
    var stillWaiting = new HashSet<AttemptKey>();
    Iterator<Deferred> all = waiting.iterator();
    while (all.hasNext()) {
      Deferred deferred = all.next();
      if (deferred.hasExpired(nowNanos) && !stillWaiting.contains(deferred.reply().key())) {
        deferred.submitter().tellWithoutChannel(deferred.reply());
        all.remove();
        countRemoval(deferred);
      } else {
        stillWaiting.add(deferred.reply().key());
      }
    }
  }

  /** Drops the replies to the submitters with these incarnations. */
  synchronized void discard(LongPredicate submitters) {
    waiting.stream().filter(deferred -> deferred.isFor(submitters)).forEach(this::countRemoval);
    waiting.removeIf(deferred -> deferred.isFor(submitters));
  }

  private void countRemoval(Deferred deferred) {
    bytes -= deferred.bytes();
    counts.computeIfPresent(deferred.reply().key(), (_, count) -> count > 1 ? count - 1 : null);
  }
}

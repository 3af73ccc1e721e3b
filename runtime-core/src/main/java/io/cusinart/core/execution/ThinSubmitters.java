package io.cusinart.core.execution;

import io.cusinart.core.support.mailbox.HoldingQueue;
import io.cusinart.core.transport.StreamRejectedException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * The thin clients that have opened a channel to this worker, until their leases end. Thread-safe.
 */
final class ThinSubmitters {

  /** The start of the reply address of a thin client, which its incarnation follows. */
  static final String ADDRESS_PREFIX = "thin:";

  private final Map<Long, HeldReplies> clients = new ConcurrentHashMap<>();
  private final HoldingQueue.SharedLimit limit;
  private final LongPredicate hasLease;

  /** Creates an empty set, which holds at most about this many bytes for all clients together. */
  ThinSubmitters(long maxHeldBytes, LongPredicate hasLease) {
    this.limit = new HoldingQueue.SharedLimit(maxHeldBytes);
    this.hasLease = hasLease;
  }

  /**
   * Returns the sender of the replies to the client with this reply address.
   *
   * @throws StreamRejectedException if the address is malformed or the client has no lease
   */
  HeldReplies repliesTo(String address) {
    long client = incarnationOf(address);
    if (!hasLease.test(client)) {
      throw new StreamRejectedException("the client has no lease on this worker");
    }
    return clients.computeIfAbsent(client, _ -> new HeldReplies(client, limit));
  }

  private static long incarnationOf(String address) {
    try {
      return Long.parseLong(address.substring(ADDRESS_PREFIX.length()));
    } catch (NumberFormatException _) {
      throw new StreamRejectedException(
          "the reply address of a thin client must be %s and its incarnation"
              .formatted(ADDRESS_PREFIX));
    }
  }

  /** Sends held replies, and removes the clients whose leases have ended. */
  void sweep() {
    clients.forEach((client, replies) -> {
      if (hasLease.test(client)) {
        replies.sendHeld();
      } else if (clients.remove(client, replies)) {
        replies.close();
      }
    });
  }

  /** Tests if no reply is held. */
  boolean isIdle() {
    return holdsNothingFor(_ -> true);
  }

  boolean holdsNothingFor(LongPredicate selected) {
    return clients.entrySet().stream()
        .allMatch(each -> each.getValue().isEmpty() || !selected.test(each.getKey()));
  }
}

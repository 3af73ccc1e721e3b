package io.cusinart.core.membership.heartbeats;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * The heartbeats that this node has sent as a helper of others, at most one for each member. Not
 * thread-safe.
 */
final class IndirectPings {
  /** The ticks for which an answer is awaited: the asking node decides about a second later. */
  private static final int TIMEOUT_TICKS = 4;

  private static final class Ping {
    final CompletableFuture<Boolean> reached = new CompletableFuture<>();
    int ticks;
  }

  private final Map<Long, Ping> pending = new HashMap<>();
  private final LongConsumer send;

  IndirectPings(LongConsumer send) {
    this.send = send;
  }

  /** Sends a heartbeat unless one is pending, and returns whether the member answers in time. */
  CompletionStage<Boolean> ping(long member) {
    if (!pending.containsKey(member)) {
      send.accept(member);
    }
    return pending.computeIfAbsent(member, _ -> new Ping()).reached;
  }

  void onAnswer(long member) {
    Ping ping = pending.remove(member);
    if (ping != null) {
      ping.reached.complete(true);
    }
  }

  /**
   * Ends the heartbeats whose time is over.
   *
   * @param slowdown factor for the timeout, because this node is slow itself
   */
  void onTick(int slowdown) {
    for (var pings = pending.values().iterator(); pings.hasNext(); ) {
      Ping ping = pings.next();
      if (++ping.ticks >= TIMEOUT_TICKS * slowdown) {
        pings.remove();
        ping.reached.complete(false);
      }
    }
  }
}

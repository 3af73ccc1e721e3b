package io.cusinart.sharding.internal.replica;

import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replies to the latest commands of one client, so that a repeated command is not applied again
 * (thesis 6.3). Part of the replicated state. Not thread-safe.
 */
final class ReplicatedSession {

  final NavigableMap<Long, byte[]> replies = new TreeMap<>();
  long lastActiveMillis;

  /** Commands below this number have ended for the client; a late copy of one is refused. */
  long lowestOpen;

  byte @Nullable [] replyTo(long number) {
    return replies.get(number);
  }

  /** Forgets the replies that the client has received. */
  void advance(long newLowestOpen, long timeMillis) {
    lastActiveMillis = timeMillis;
    if (newLowestOpen > lowestOpen) {
      lowestOpen = newLowestOpen;
      replies.headMap(newLowestOpen).clear();
    }
  }

  /** Removes the sessions without a command since a time. */
  static void removeIdle(Map<Long, ReplicatedSession> sessions, long sinceMillis) {
    for (Iterator<ReplicatedSession> each = sessions.values().iterator(); each.hasNext(); ) {
      if (each.next().lastActiveMillis < sinceMillis) {
        each.remove();
      }
    }
  }

  /** Returns a copy that later commands do not change. */
  ReplicatedSession copy() {
    var copy = new ReplicatedSession();
    copy.replies.putAll(replies);
    copy.lastActiveMillis = lastActiveMillis;
    copy.lowestOpen = lowestOpen;
    return copy;
  }
}

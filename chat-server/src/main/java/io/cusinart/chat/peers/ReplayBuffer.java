package io.cusinart.chat.peers;

import io.cusinart.chat.room.RoomEvent;
import io.cusinart.chat.room.UserId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The latest events of this server, numbered from 2: the start of the server counts as the first,
 * so that 0 stands for a server that has received nothing. A server that reconnects receives the
 * events that it has missed. Not thread-safe.
 */
final class ReplayBuffer {

  /** Maximum number of events kept, which is more than users cause in a second. */
  private static final int MOST_NEWS = 20_000;

  private static final long MOST_CHARS = 8 << 20;

  private final Deque<Message.Numbered> last = new ArrayDeque<>();

  /** The number of each user's latest line among the events that are no longer kept. */
  private final Map<UserId, Long> evictedLines = new HashMap<>();

  private long number = 1;
  private long chars;

  Message.Numbered add(RoomEvent news) {
    var next = new Message.Numbered(++number, news);
    last.add(next);
    chars += size(next);
    while (last.size() > MOST_NEWS || chars > MOST_CHARS) {
      evict(last.remove());
    }
    return next;
  }

  private void evict(Message.Numbered oldest) {
    chars -= size(oldest);
    if (oldest.news() instanceof RoomEvent.Said(UserId user, _)) {
      evictedLines.put(user, oldest.number());
    } else if (oldest.news() instanceof RoomEvent.Left(UserId user, _)) {
      evictedLines.remove(user);
    }
  }

  /** Returns the users who wrote lines in this inclusive range, whose end must be recent. */
  Set<UserId> writersOf(long from, long to) {
    var writers = new HashSet<UserId>();
    evictedLines.forEach((user, latest) -> {
      if (latest >= from) {
        writers.add(user);
      }
    });
    for (Message.Numbered each : last) {
      if (each.number() >= from
          && each.number() <= to
          && each.news() instanceof RoomEvent.Said(UserId user, _)) {
        writers.add(user);
      }
    }
    return writers;
  }

  private static long size(Message.Numbered entry) {
    return entry.news() instanceof RoomEvent.Said(_, String text) ? text.length() : 0;
  }

  /** Returns the number of the last event. */
  long number() {
    return number;
  }

  /** Returns all events after this number; empty if some of them are no longer kept. */
  Optional<List<Message.Numbered>> after(long seen) {
    if (seen > number || number - seen > last.size()) {
      return Optional.empty();
    }
    var news = new ArrayList<Message.Numbered>();
    Iterator<Message.Numbered> newest = last.descendingIterator();
    for (long missing = number - seen; missing > 0; missing--) {
      news.add(newest.next());
    }
    return Optional.of(news.reversed());
  }
}

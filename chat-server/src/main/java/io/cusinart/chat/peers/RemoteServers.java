package io.cusinart.chat.peers;

import io.cusinart.chat.room.RoomEvent;
import io.cusinart.chat.room.Server;
import io.cusinart.chat.room.User;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The other chat servers, and the position in the events of each. Not thread-safe; confined to the
 * tasks of the {@link RoomExecutor}.
 */
final class RemoteServers {

  /** Time a server has to reconnect before its users are removed. */
  private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(1);

  private static final int MAX_REMOVED = 1_000;

  private static final class RemoteServer {
    final Server server;

    /** Number of the last event received; 0 until the first list of users. */
    long seen;

    boolean lost;

    /** Number of times that the server was lost, which tells the timeouts apart. */
    int losses;

    RemoteServer(Server server) {
      this.server = server;
    }
  }

  private final RoomExecutor room;
  private final PeerListener listener;
  private final GapReports gaps;
  private final Map<PeerId, RemoteServer> servers = new HashMap<>();

  /** The last event received from each server that was removed, by its run, oldest first. */
  private final SequencedMap<Long, Long> removed = new LinkedHashMap<>();

  RemoteServers(RoomExecutor room, PeerListener listener, GapReports gaps) {
    this.gaps = gaps;
    this.room = room;
    this.listener = listener;
  }

  /**
   * Starts or resumes the events of a server, and returns the number of the last one received.
   *
   * @param id number of the run of the server at this peer
   */
  long resume(PeerId from, long id) {
    RemoteServer known =
        find(id)
            .map(servers::remove)
            .orElseGet(() -> new RemoteServer(new Server(id, from.id().value())));
    known.lost = false;
    RemoteServer earlierRun = servers.put(from, known);
    if (earlierRun != null) {
      listener.onServerLost(earlierRun.server);
    }
    return known.seen;
  }

  /** Returns the peer on which a server runs. */
  Optional<PeerId> find(long server) {
    return servers.entrySet().stream()
        .filter(each -> each.getValue().server.id() == server)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns whether all these peers have sent their users. */
  boolean haveSentUsers(Collection<PeerId> peers) {
    return peers.stream().map(servers::get).allMatch(each -> each != null && each.seen > 0);
  }

  void onMessages(PeerId from, List<Message> messages) {
    for (Message each : messages) {
      RemoteServer server = servers.get(from);
      if (server != null) {
        onMessage(from, server, each);
      }
    }
  }

  private void onMessage(PeerId from, RemoteServer sender, Message message) {
    switch (message) {
      case Message.Whole(long number, List<User> users) -> {
        boolean eventsLost = sender.seen > 0 && number > sender.seen;
        reportGap(from, sender, number);
        sender.seen = number;
        listener.onUsers(sender.server, users, eventsLost);
      }
      // After a gap, events are ignored until the sender resumes at the first missing one.
      case Message.Numbered(long number, RoomEvent event) when number == sender.seen + 1 -> {
        sender.seen = number;
        if (event instanceof RoomEvent.Closing) {
          servers.remove(from);
        }
        listener.onEvent(sender.server, event);
      }
      case Message.Numbered _, Message.Resume _, Message.Watch _, Message.Question _ -> {}
    }
  }

  /** Gives a server some time to reconnect, and removes it if it does not. */
  void onLost(PeerId peer) {
    RemoteServer lost = servers.get(peer);
    if (lost == null || lost.lost) {
      return;
    }
    lost.lost = true;
    int loss = ++lost.losses;
    room.after(
        RECONNECT_TIMEOUT,
        () -> {
          if (lost.lost && lost.losses == loss && servers.values().remove(lost)) {
            remember(lost);
            listener.onServerLost(lost.server);
          }
        });
  }

  private void remember(RemoteServer lost) {
    if (lost.seen > 0) {
      removed.putLast(lost.server.id(), lost.seen);
    }
    if (removed.size() > MAX_REMOVED) {
      removed.pollFirstEntry();
    }
  }

  /** Reports the events that a list of users with this number skips, if somebody missed them. */
  private void reportGap(PeerId from, RemoteServer sender, long number) {
    long seen = Objects.requireNonNullElse(removed.remove(sender.server.id()), sender.seen);
    if (seen > 0 && number > seen && !listener.localUsers().isEmpty()) {
      gaps.send(from, new GapReports.Gap(sender.server.id(), seen + 1, number));
    }
  }
}

package io.cusinart.chat.peers;

import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.chat.room.RoomEvent;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The other chat servers of the cluster: receives their events, and sends them those of this
 * server. Not thread-safe; confined to the tasks of the {@link RoomExecutor}.
 */
public final class PeerServers {

  private static final Duration SYNC_CHECK_INTERVAL = Duration.ofMillis(20);
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  private final RoomExecutor room;
  private final PeerListener listener;
  private final PeerLink.LocalServer local;
  private final GapReports gaps;
  private final RemoteServers servers;
  private final Registration membership;
  private final Map<PeerId, PeerLink> links = new HashMap<>();

  /** Members that are not suspected. */
  private Set<PeerId> trusted = Set.of();

  private boolean closed;

  /**
   * Connects to the other servers from now on.
   *
   * @param self number of this run of the server
   * @throws IllegalStateException if the node has a chat server already
   */
  public PeerServers(KernelServices node, long self, RoomExecutor room, PeerListener listener) {
    this.room = room;
    this.listener = listener;
    this.gaps = new GapReports(node, room, this::onGap);
    this.servers = new RemoteServers(room, listener, gaps);
    PeerClient<Message, PeerReply> client = node.peers().register(ChatWire.PROTOCOL, new Inbox());
    this.local = new PeerLink.LocalServer(self, room, client, new ReplayBuffer(), listener);
    onMembers(node.membership().now());
    this.membership = node.membership().onChange(view -> room.execute(() -> onMembers(view)));
  }

  /** Passes everything that arrives to the room, in order. */
  private final class Inbox implements PeerHandler<Message, PeerReply> {

    @Override
    public CompletionStage<PeerReply> onRequest(PeerId from, Message request) {
      var reply = new CompletableFuture<PeerReply>();
      room.execute(() -> reply(from, request, reply));
      return reply;
    }

    @Override
    public void onMessages(PeerId from, List<Message> messages) {
      room.execute(() -> servers.onMessages(from, messages));
    }

    @Override
    public void onConnected(PeerId to) {
      room.execute(() -> linkTo(to).ifPresent(PeerLink::onConnected));
    }
  }

  private void onGap(PeerId at, GapReports.Gap gap) {
    if (gap.server() == local.id()) {
      local
          .events()
          .writersOf(gap.first(), gap.last())
          .forEach(writer -> listener.onLinesMissed(writer, at.id().value()));
    }
  }

  private Optional<PeerLink> linkTo(PeerId peer) {
    return Optional.ofNullable(links.get(peer));
  }

  private void reply(PeerId from, Message request, CompletableFuture<PeerReply> reply) {
    switch (request) {
      case Message.Resume(long server) when trusted.contains(from) ->
          reply.complete(new PeerReply.Seen(servers.resume(from, server)));
      case Message.Watch _ when links.containsKey(from) ->
          linkTo(from).ifPresent(link -> link.onWatch(reply));
      case Message.Question question -> reply.complete(listener.onQuestion(question));
      case Message.Resume _, Message.Watch _ ->
          reply.completeExceptionally(
              new RuntimeFailure.Unavailable(
                  "node %s is suspected, or not yet a member here".formatted(from), RETRY_AFTER));
      case Message.Whole _, Message.Numbered _ ->
          reply.completeExceptionally(
              new RuntimeFailure.Invalid("events of a chat server have no reply"));
    }
  }

  /** Opens a link to each new member, and gives up servers whose node is suspected or removed. */
  private void onMembers(MembershipView view) {
    Set<PeerId> members = view.joined() && !closed ? Set.copyOf(view.others()) : Set.of();
    links.forEach((peer, link) -> {
      if (!members.contains(peer)) {
        link.close();
      }
    });
    links.keySet().retainAll(members);
    members.forEach(peer ->
        links.computeIfAbsent(peer, _ -> new PeerLink(local, peer, () -> servers.onLost(peer))));

    Set<PeerId> before = trusted;
    trusted =
        view.nodes().stream()
            .filter(node -> node.state() != NodeState.SUSPECTED)
            .map(PeerId::of)
            .filter(members::contains)
            .collect(Collectors.toSet());
    before.stream().filter(peer -> !trusted.contains(peer)).forEach(servers::onLost);
    trusted.stream()
        .filter(peer -> !before.contains(peer))
        .forEach(peer -> linkTo(peer).ifPresent(PeerLink::watch));
  }

  /** Sends an event to all other servers. */
  public void publish(RoomEvent event) {
    Message.Numbered next = local.events().add(event);
    links.values().forEach(link -> link.publish(next));
  }

  /**
   * Asks another server.
   *
   * @param then called later with the answer, or with empty if there is none within 0.7 s
   */
  public void ask(
      long server, Message.Question question, Consumer<Optional<PeerReply.Answer>> then) {
    Optional<PeerId> peer = servers.find(server);
    if (peer.isEmpty()) {
      room.execute(() -> then.accept(Optional.empty()));
      return;
    }
    var _ =
        local
            .client()
            .call(peer.get(), question)
            .whenCompleteAsync(
                (reply, _) ->
                    then.accept(
                        reply instanceof PeerReply.Answer answer
                            ? Optional.of(answer)
                            : Optional.empty()),
                room);
  }

  /**
   * Completes the future when this server and all others that answer know each other's users. Gives
   * up when the future is cancelled.
   */
  public void sync(CompletableFuture<Void> synced) {
    flush(reached -> awaitUsers(reached, synced));
  }

  private void awaitUsers(Set<PeerId> reached, CompletableFuture<Void> synced) {
    if (servers.haveSentUsers(reached)) {
      synced.complete(null);
    } else if (!synced.isDone()) {
      room.after(SYNC_CHECK_INTERVAL, () -> awaitUsers(reached, synced));
    }
  }

  /**
   * Waits until the other servers have received all published events, but at most 1.4 s.
   *
   * @param then called with the peers that have confirmed this
   */
  private void flush(Consumer<Set<PeerId>> then) {
    Set<PeerId> reached = new HashSet<>();
    CompletableFuture<?>[] all =
        links.entrySet().stream()
            .map(each ->
                each.getValue()
                    .flush()
                    .thenAccept(confirmed -> {
                      if (confirmed) {
                        reached.add(each.getKey());
                      }
                    })
                    .toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    var _ = CompletableFuture.allOf(all).thenRunAsync(() -> then.accept(reached), room);
  }

  /**
   * Tells the other servers that this one closes, and ends all connections to them.
   *
   * @param then called when this is done, after 1.4 s at the latest
   */
  public void close(Runnable then) {
    publish(new RoomEvent.Closing());
    flush(_ -> {
      closed = true;
      membership.close();
      links.values().forEach(PeerLink::close);
      links.clear();
      local.client().close();
      gaps.close();
      then.run();
    });
  }
}

package io.cusinart.core.peers;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.ChannelSettings;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.StreamListener;
import io.cusinart.core.transport.TransportStream;
import io.cusinart.core.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One protocol of this node: its connections to the peers, and the streams that they have opened.
 * Thread-safe.
 */
final class ProtocolClient<Q, R> implements PeerClient<Q, R> {

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(ProtocolClient.class);

  private final NodePeers.LocalNode node;
  private final PeerProtocol<Q, R> protocol;
  private final PeerHandler<Q, R> handler;
  private final Consumer<ProtocolClient<Q, R>> onClose;
  private final Executor callbacks;
  private final Map<PeerId, PeerConnection> connections = new ConcurrentHashMap<>();
  private final Map<PeerId, PeerInbox<Q, R>> inboxes = new ConcurrentHashMap<>();
  private final Set<AcceptedStream<Q, R>> accepted = ConcurrentHashMap.newKeySet();
  private final Map<PeerId, PeerIdentity> identities = new ConcurrentHashMap<>();
  private final Registration listening;
  private volatile boolean closed;
  private volatile boolean sendsMessages;

  /** This node when the connections were opened. Used by one call of the listener at a time. */
  private PeerId self;

  /**
   * Creates the client of a protocol.
   *
   * @param onClose called with this object when it is closed
   */
  ProtocolClient(
      NodePeers.LocalNode node,
      PeerProtocol<Q, R> protocol,
      PeerHandler<Q, R> handler,
      Consumer<ProtocolClient<Q, R>> onClose) {
    this.node = node;
    this.protocol = protocol;
    this.handler = handler;
    this.onClose = onClose;
    this.callbacks =
        handler.blocks()
            ? task -> Thread.ofVirtual().name("cusinart-" + protocol.name()).start(task)
            : Runnable::run;
    this.self = node.membership().now().self();
    this.listening = node.membership().onChange(this::onMembership);
  }

  String name() {
    return protocol.name();
  }

  /** Closes what belongs to peers that have gone, and to incarnations of this node that ended. */
  private void onMembership(MembershipView view) {
    accepted.stream()
        .filter(each -> !node.membership().isCurrent(each.to()))
        .forEach(AcceptedStream::close);
    inboxes.keySet().removeIf(peer -> memberOf(view, peer).isEmpty());
    identities.keySet().removeIf(peer -> memberOf(view, peer).isEmpty());
    boolean otherSelf = !view.self().equals(self);
    self = view.self();
    connections.forEach((peer, connection) -> {
      Optional<NodeInfo> member = memberOf(view, peer);
      if (otherSelf || member.isEmpty()) {
        connections.remove(peer, connection);
        connection.close();
      } else if (member.get().state() == NodeState.UP) {
        connection.retryNow();
      }
    });
  }

  private static Optional<NodeInfo> memberOf(MembershipView view, PeerId peer) {
    return view.nodes().stream()
        .filter(each -> view.joined() && each.state() != NodeState.DOWN)
        .filter(each -> each.incarnation() == peer.incarnation())
        .findFirst();
  }

  /**
   * Accepts a stream of a peer.
   *
   * @throws io.cusinart.core.transport.StreamRejectedException if it is for another incarnation
   */
  StreamListener accept(TransportStream stream, StreamOpening opening) {
    PeerId from = opening.from();
    PeerInbox<Q, R> inbox =
        inboxes.computeIfAbsent(from, _ -> new PeerInbox<>(from, protocol, handler));
    var next = new AcceptedStream<>(stream, opening, protocol.requests(), inbox, accepted::remove);
    accepted.add(next);
    if (closed || !node.membership().isCurrent(opening.to())) {
      // This node was removed, or the protocol was closed, while the stream was being accepted.
      accepted.remove(next);
      throw NodePeers.otherIncarnation();
    }
    Optional.ofNullable(connections.get(from)).ifPresent(PeerConnection::retryNow);
    return next.listen(protocol, channelSettings());
  }

  /** Returns the node's settings for channels, with the queue limit of the protocol. */
  private ChannelSettings channelSettings() {
    ChannelSettings ofNode = node.streams().settings().channel();
    return new ChannelSettings(
        ofNode.compression(), ofNode.compressAbove(), protocol.limits().maxQueuedBytes());
  }

  @Override
  public CompletionStage<R> call(PeerId peer, Q request, Duration timeout) {
    CompletableFuture<Object> reply;
    try {
      Object prepared = PeerFormats.prepare(protocol.requests(), request);
      int bytes = requireSize(prepared);
      reply = callConnected(peer, prepared, bytes, timeout);
    } catch (RuntimeFailure notSent) {
      reply = CompletableFuture.failedFuture(notSent);
    }
    return handler.blocks() ? onVirtualThread(reply) : typed(reply);
  }

  private CompletableFuture<Object> callConnected(
      PeerId peer, Object request, int bytes, Duration timeout) {
    while (true) {
      PeerConnection connection = connectionTo(peer);
      CompletableFuture<Object> reply = connection.call(request, bytes, timeout);
      if (reply != null) {
        return reply;
      }
      connections.remove(peer, connection);
    }
  }

  @SuppressWarnings("unchecked") // the codec of the protocol has created the value
  private static <R> CompletionStage<R> typed(CompletableFuture<?> reply) {
    return (CompletionStage<R>) reply;
  }

  private CompletionStage<R> onVirtualThread(CompletableFuture<Object> reply) {
    var moved = new CompletableFuture<Object>();
    var _ =
        reply.whenCompleteAsync(
            (value, failed) -> {
              if (failed == null) {
                moved.complete(value);
              } else {
                moved.completeExceptionally(failed);
              }
            },
            callbacks);
    return typed(moved);
  }

  private int requireSize(Object prepared) {
    int bytes = PeerFormats.sizeOf(protocol.requests(), prepared);
    int limit = protocol.limits().maxMessageBytes();
    if (bytes > limit) {
      throw new RuntimeFailure.Invalid(
          "a message of %d bytes exceeds the limit of %d of the protocol [%s]; send it in parts"
              .formatted(bytes, limit, protocol.name()));
    }
    return bytes;
  }

  @Override
  public CompletionStage<R> call(PeerId peer, Q request) {
    return call(peer, request, protocol.limits().timeout());
  }

  @Override
  public Map<PeerId, CompletionStage<R>> broadcast(Q request) {
    var replies = new LinkedHashMap<PeerId, CompletionStage<R>>();
    node.membership().now().others().forEach(peer -> replies.put(peer, call(peer, request)));
    return replies;
  }

  @Override
  public void send(PeerId peer, Q message) {
    if (!sendsMessages) {
      sendsMessages = true;
    }
    Object prepared = PeerFormats.prepare(protocol.requests(), message);
    int bytes = requireSize(prepared);
    try {
      connectionTo(peer).send(prepared, bytes);
    } catch (RuntimeFailure.Unavailable noMember) {
      LOG.debug("A message of [{}] was dropped: [{}]", name(), noMember.getMessage());
    }
  }

  /**
   * Returns the connection to a peer.
   *
   * @throws RuntimeFailure.Unavailable if the peer or this node is not a member
   */
  private PeerConnection connectionTo(PeerId peer) {
    PeerConnection known = connections.get(peer);
    if (known != null) {
      return known;
    }
    PeerConnection added = connections.computeIfAbsent(peer, this::newConnection);
    // Checked afterwards, because a change of the membership closes only what it finds.
    Optional<String> why = obstacle(peer);
    if (why.isPresent()) {
      connections.remove(peer, added);
      added.close();
      throw new RuntimeFailure.Unavailable(why.get(), RETRY_AFTER);
    }
    return added;
  }

  private Optional<String> obstacle(PeerId peer) {
    MembershipView view = node.membership().now();
    if (closed) {
      return Optional.of("the protocol [%s] is closed on this node".formatted(protocol.name()));
    }
    if (!view.joined()) {
      return Optional.of("this node is not a member of its cluster now");
    }
    return memberOf(view, peer).isPresent()
        ? Optional.empty()
        : Optional.of("node %s is not a member in this incarnation".formatted(peer));
  }

  private PeerConnection newConnection(PeerId peer) {
    return new PeerConnection(
        peer,
        protocol.limits(),
        node.scheduler(),
        listener -> open(peer, listener),
        () -> callbacks.execute(() -> onConnected(peer)));
  }

  private void onConnected(PeerId peer) {
    try {
      handler.onConnected(peer);
    } catch (RuntimeException thrown) { // from the service's code
      LOG.error("The handler of [{}] failed when node [{}] was connected", name(), peer, thrown);
    }
  }

  /** Opens a stream. Uses a virtual thread, so that no listener runs on the caller's thread. */
  private CompletionStage<CommunicationChannel<Object, Object>> open(
      PeerId peer, ChannelListener<Object, Object> listener) {
    return CompletableFuture.supplyAsync(
            () -> addressOf(peer), task -> Thread.ofVirtual().name("cusinart-peers").start(task))
        .thenCompose(address -> open(peer, address, listener))
        .whenComplete((_, failed) -> {
          if (failed != null && isConnectionFailure(failed)) {
            node.membership().requestChecks(peer);
          }
        });
  }

  /** A peer that refuses the stream is reachable, and only lacks the protocol. */
  private static boolean isConnectionFailure(Throwable failed) {
    return NegotiationFailure.causeOf(failed) instanceof NegotiationFailure known
        && known.kind() != NegotiationFailure.Kind.STREAM_REFUSED;
  }

  /**
   * Closes the connections that had no call since the last invocation; a call opens them again. A
   * protocol that sends messages keeps its connections, because closing one may lose a message.
   */
  void closeUnused() {
    if (sendsMessages) {
      return;
    }
    connections.forEach((peer, connection) -> {
      if (connection.retireIfUnused()) {
        connections.remove(peer, connection);
        connection.close();
      }
    });
  }

  private HostPort addressOf(PeerId peer) {
    NodeInfo member =
        memberOf(node.membership().now(), peer)
            .orElseThrow(
                () -> new RuntimeFailure.Unavailable("it is no longer a member", RETRY_AFTER));
    return HostPort.of(member.address());
  }

  private CompletionStage<CommunicationChannel<Object, Object>> open(
      PeerId peer, HostPort address, ChannelListener<Object, Object> listener) {
    var opening =
        new StreamOpening(peer.incarnation(), node.membership().now().self(), protocol.name());
    return node.streams()
        .negotiateWith(
            peer,
            address,
            StreamOpening.MAGIC,
            opening.toBytes(),
            stream -> {
              stream.peerIdentity().ifPresent(identity -> identities.put(peer, identity));
              return new CommunicationChannel<>(
                  stream, PeerFormats.ofCaller(protocol), channelSettings(), listener);
            });
  }

  Optional<PeerIdentity> identityOf(PeerId peer) {
    return Optional.ofNullable(identities.get(peer));
  }

  @Override
  public void close() {
    closed = true;
    onClose.accept(this);
    listening.close();
    connections.values().forEach(PeerConnection::close);
    accepted.forEach(AcceptedStream::close);
  }
}

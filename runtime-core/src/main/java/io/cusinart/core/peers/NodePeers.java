package io.cusinart.core.peers;

import io.cusinart.core.membership.ClusterMembership;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.transport.StreamListener;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.StreamRejectedException;
import io.cusinart.core.transport.TransportStream;
import io.cusinart.core.transport.security.PeerIdentity;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The protocols of a node, over the streams of its port. Thread-safe. */
public final class NodePeers implements Peers {

  /** The parts of the node that its protocols use. */
  record LocalNode(StreamManager streams, ClusterMembership membership, Scheduler scheduler) {}

  private static final Duration UNUSED_AFTER = Duration.ofSeconds(10);

  private final LocalNode node;
  private final Map<String, ProtocolClient<?, ?>> protocols = new ConcurrentHashMap<>();

  /** Creates the protocols of a node, and accepts streams for them from now on. */
  public NodePeers(StreamManager streams, ClusterMembership membership, Scheduler scheduler) {
    this.node = new LocalNode(streams, membership, scheduler);
    var _ = streams.registerHandler(StreamOpening.MAGIC, this::accept);
  }

  private StreamListener accept(TransportStream stream, ByteBuf bytes) {
    StreamOpening opening;
    try {
      opening = StreamOpening.read(bytes);
    } catch (IllegalArgumentException invalidName) {
      throw new StreamRejectedException(String.valueOf(invalidName.getMessage()));
    }
    boolean otherName =
        stream.peerIdentity().filter(each -> !each.mayBeNamed(opening.from().id())).isPresent();
    if (otherName) {
      throw new StreamRejectedException(
          "its certificate is not that of node " + opening.from().id());
    }
    if (!node.membership().isCurrent(opening.to())) {
      throw otherIncarnation();
    }
    ProtocolClient<?, ?> protocol = protocols.get(opening.protocol());
    if (protocol == null) {
      throw StreamRejectedException.missingProtocol(opening.protocol());
    }
    return protocol.accept(stream, opening);
  }

  static StreamRejectedException otherIncarnation() {
    return new StreamRejectedException("the incarnation that it is for has ended");
  }

  @Override
  public <Q, R> PeerClient<Q, R> register(PeerProtocol<Q, R> protocol, PeerHandler<Q, R> handler) {
    String name = protocol.name();
    var client = new ProtocolClient<>(node, protocol, handler, this::unregister);
    if (protocols.putIfAbsent(name, client) != null) {
      client.close();
      throw new IllegalStateException(
          "the protocol [%s] is registered on this node; close that registration first"
              .formatted(name));
    }
    return client;
  }

  /**
   * From now on, closes connections that have had no call for 10 to 20 s, so that they cost an idle
   * node no keep-alives.
   */
  public void startClosingUnused() {
    var _ =
        node.scheduler()
            .after(
                UNUSED_AFTER,
                () -> {
                  protocols.values().forEach(ProtocolClient::closeUnused);
                  startClosingUnused();
                });
  }

  /**
   * Returns the certificate's identity of a peer that has answered a call in a protocol; empty
   * without TLS.
   */
  public Optional<PeerIdentity> identityOf(String protocol, PeerId peer) {
    return Optional.ofNullable(protocols.get(protocol)).flatMap(each -> each.identityOf(peer));
  }

  private void unregister(ProtocolClient<?, ?> client) {
    protocols.remove(client.name(), client);
  }
}

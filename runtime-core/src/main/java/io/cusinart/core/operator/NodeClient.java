package io.cusinart.core.operator;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.TransportStream;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends requests to nodes at their addresses, each on its own stream. Thread-safe. */
public final class NodeClient {

  private static final byte[] NO_GREETING = {};

  private static final ChannelListener<OperatorMessage, OperatorMessage> REPLIES_ONLY =
      new ChannelListener<>() {
        @Override
        public void onMessages(List<OperatorMessage> messages) {
          throw new ProtocolFailure("a message arrived that is not a reply to a request");
        }

        @Override
        public void onClosed(CloseReason reason) {
          // The channel itself fails the pending request.
        }
      };

  private final StreamManager streams;

  /** Creates a client that uses the connections and the certificate of {@code streams}. */
  public NodeClient(StreamManager streams) {
    this.streams = streams;
  }

  /**
   * Sends a request to the node at this address. Does not block. The stage fails with {@code
   * NegotiationFailure} if the node cannot be reached, and with {@link RuntimeFailure.Invalid} if
   * the request is too large; in both cases the request was not sent. It fails with {@link
   * NoReplyException} if the node does not reply in time or with something unknown, and with {@link
   * ProtocolFailure} if there is no node of this cluster at the address.
   *
   * @param expected the node that must be at this address; any node if empty
   */
  public CompletionStage<OperatorReply> ask(
      InetSocketAddress node,
      Optional<NodeId> expected,
      OperatorRequest request,
      Duration timeout) {
    return exchange(
        streams.negotiate(node, expected, OperatorCodec.MAGIC, NO_GREETING, this::channel),
        request,
        timeout);
  }

  /**
   * Sends a request like {@link #ask} to a node that this one lists. That may be a thin client,
   * which is not reached at its address and whose certificate need not have the role of a node.
   */
  public CompletionStage<OperatorReply> askListed(
      NodeInfo node, OperatorRequest request, Duration timeout) {
    return exchange(
        streams.negotiateWith(
            PeerId.of(node),
            HostPort.of(node.address()),
            OperatorCodec.MAGIC,
            NO_GREETING,
            node.worker() ? this::channel : this::uncheckedChannel),
        request,
        timeout);
  }

  private static CompletionStage<OperatorReply> exchange(
      CompletionStage<CommunicationChannel<OperatorMessage, OperatorMessage>> opened,
      OperatorRequest request,
      Duration timeout) {
    return opened.thenCompose(channel ->
        channel
            .request(OperatorMessage.of(request), timeout)
            .exceptionally(failed -> {
              throw describe(NegotiationFailure.causeOf(failed));
            })
            .thenApply(NodeClient::replyOf)
            .whenComplete((_, _) -> channel.close()));
  }

  /** Returns whether a connection to the node at this address is open. */
  public boolean isConnectedTo(InetSocketAddress node) {
    return streams.isConnectedTo(node);
  }

  /** Returns the failure of a request, which tells whether it may have been sent. */
  private static RuntimeException describe(Throwable failed) {
    return switch (failed) {
      case NegotiationFailure notSent -> notSent;
      case RuntimeFailure.Invalid tooLarge -> tooLarge;
      default -> new NoReplyException(String.valueOf(failed.getMessage()));
    };
  }

  /**
   * Resolves the address of a host. Blocks during the name lookup.
   *
   * @throws RuntimeFailure.Invalid if the name is unknown
   */
  public static InetSocketAddress resolve(HostPort node) {
    var address = new InetSocketAddress(node.host(), node.port());
    if (address.isUnresolved()) {
      throw new RuntimeFailure.Invalid(
          "the host of [%s] is unknown; check the name".formatted(node));
    }
    return address;
  }

  /**
   * Opens the channel, provided that the certificate is that of a node: any other holder of a
   * certificate could pretend to be one.
   */
  private CommunicationChannel<OperatorMessage, OperatorMessage> channel(TransportStream stream) {
    Optional<PeerIdentity> notNode = stream.peerIdentity().filter(each -> !each.may(Role.NODE));
    if (notNode.isPresent()) {
      throw new ProtocolFailure(
          "the certificate at this address belongs to %s, which is not a node"
              .formatted(notNode.get().described()));
    }
    return uncheckedChannel(stream);
  }

  private CommunicationChannel<OperatorMessage, OperatorMessage> uncheckedChannel(
      TransportStream stream) {
    return new CommunicationChannel<>(
        stream, OperatorCodec.OF_CLIENT, streams.settings().channel(), REPLIES_ONLY);
  }

  /** Returns the cause of a failed stage; see {@link NegotiationFailure#causeOf}. */
  public static Throwable causeOf(Throwable failed) {
    return NegotiationFailure.causeOf(failed);
  }

  private static OperatorReply replyOf(OperatorMessage message) {
    return message
        .reply()
        .orElseThrow(() ->
            new NoReplyException(
                "its reply is of a kind unknown to this version; use the node's version"));
  }

  /**
   * Casts a reply to the expected type. A refusal completes the stage exceptionally with its
   * reason.
   */
  static <R extends OperatorReply> CompletionStage<R> castReply(
      Class<R> type, CompletionStage<OperatorReply> reply) {
    return reply.thenCompose(received ->
        switch (received) {
          case OperatorReply.Refused(String why) ->
              CompletableFuture.failedStage(new RuntimeFailure.Invalid(why));
          case OperatorReply other when type.isInstance(other) ->
              CompletableFuture.completedStage(type.cast(other));
          case OperatorReply other ->
              CompletableFuture.failedStage(
                  new NoReplyException(
                      "its reply is %s where %s was expected"
                          .formatted(other.getClass().getSimpleName(), type.getSimpleName())));
        });
  }
}

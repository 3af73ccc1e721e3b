package io.cusinart.core.routing;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.internal.fallback.ChannelOffer;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.TransportStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Opens the channels on which executors receive tasks and send replies. Thread-safe. */
final class TaskChannelConnector {

  private final ChannelSupervisor.Dependencies dependencies;

  TaskChannelConnector(ChannelSupervisor.Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /**
   * Opens the offered channel. Fails like {@link StreamManager#negotiateLongLived}.
   *
   * @param onClosed called on an event loop when the channel has closed
   */
  CompletionStage<CommunicationChannel<Request, Reply>> connect(
      ChannelOffer offer, BiConsumer<CommunicationChannel<Request, Reply>, CloseReason> onClosed) {
    long incarnation = offer.incarnation();
    return dependencies
        .streams()
        .negotiateLongLived(
            address(offer),
            dependencies.nodes().nameOf(incarnation),
            ChannelServer.MAGIC,
            greeting(offer),
            stream -> channel(offer, stream, onClosed));
  }

  private byte[] greeting(ChannelOffer offer) {
    long maxBytes = dependencies.maxMessageBytes();
    return offer.token() == ChannelServer.NO_TOKEN
        ? ChannelServer.directGreeting(
            offer.incarnation(), maxBytes, dependencies.fallback().replyAddress())
        : ChannelServer.greeting(offer.token(), offer.incarnation(), maxBytes);
  }

  /** Returns the offer that a worker makes by its profile, with its host looked up. */
  static CompletionStage<ChannelOffer> directOffer(NodeInfo worker, long maxMessageBytes) {
    return CompletableFuture.supplyAsync(
        () -> {
          HostPort at = HostPort.of(worker.address());
          var resolved = new InetSocketAddress(at.host(), at.port());
          String host =
              resolved.isUnresolved() ? at.host() : resolved.getAddress().getHostAddress();
          return new ChannelOffer(
              worker.incarnation(), host, at.port(), ChannelServer.NO_TOKEN, maxMessageBytes);
        },
        Thread::startVirtualThread);
  }

  /** Returns whether a process listens at the address of this offer. */
  CompletionStage<StreamManager.Reachability> probe(ChannelOffer offer) {
    return dependencies.streams().probe(address(offer));
  }

  private static InetSocketAddress address(ChannelOffer offer) {
    return new InetSocketAddress(offer.host(), offer.port());
  }

  private CommunicationChannel<Request, Reply> channel(
      ChannelOffer offer,
      TransportStream stream,
      BiConsumer<CommunicationChannel<Request, Reply>, CloseReason> onClosed) {
    var listener = new Listener(onClosed);
    long most = dependencies.maxMessageBytes();
    var format =
        new CommunicationChannel.Format<>(
            RequestCodec.INSTANCE,
            ReplyCodec.INSTANCE,
            offer.mostBytes() < 1 ? most : Math.min(most, offer.mostBytes()),
            most);
    var channel =
        new CommunicationChannel<>(
            stream, format, dependencies.streams().settings().channel(), listener);
    listener.channel = channel;
    return channel;
  }

  /** Passes the events of one channel from its event loop to their receivers. */
  private final class Listener implements ChannelListener<Request, Reply> {

    private final BiConsumer<CommunicationChannel<Request, Reply>, CloseReason> onClosed;
    private @Nullable CommunicationChannel<Request, Reply> channel;

    Listener(BiConsumer<CommunicationChannel<Request, Reply>, CloseReason> onClosed) {
      this.onClosed = onClosed;
    }

    @Override
    public void onMessages(List<Reply> replies) {
      dependencies.onReplies().accept(replies);
    }

    @Override
    public boolean quiet() {
      return dependencies.quiet().getAsBoolean();
    }

    @Override
    public void onClosed(CloseReason reason) {
      CommunicationChannel<Request, Reply> ended = channel;
      if (ended != null) {
        onClosed.accept(ended, reason);
      }
    }
  }
}

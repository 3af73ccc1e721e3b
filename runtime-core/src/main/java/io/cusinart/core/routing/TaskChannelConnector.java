package io.cusinart.core.routing;

import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.internal.fallback.ChannelOffer;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.TransportStream;
import java.util.List;
import java.util.Optional;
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
   * Opens the offered channel. Fails like {@link StreamManager#negotiateWith}.
   *
   * @param onClosed called on an event loop when the channel has closed
   */
  CompletionStage<CommunicationChannel<Request, Reply>> connect(
      ChannelOffer offer, BiConsumer<CommunicationChannel<Request, Reply>, CloseReason> onClosed) {
    Optional<PeerId> worker = peerOf(offer);
    if (worker.isEmpty()) {
      return CompletableFuture.failedStage(
          new IllegalStateException("the node has left the cluster"));
    }
    return dependencies
        .streams()
        .negotiateWith(
            worker.get(),
            address(offer),
            ChannelServer.MAGIC,
            greeting(offer),
            stream -> channel(offer, stream, onClosed));
  }

  private Optional<PeerId> peerOf(ChannelOffer offer) {
    long incarnation = offer.incarnation();
    return dependencies.nodes().nameOf(incarnation).map(name -> new PeerId(name, incarnation));
  }

  private byte[] greeting(ChannelOffer offer) {
    long maxBytes = dependencies.maxMessageBytes();
    return offer.token() == ChannelServer.NO_TOKEN
        ? ChannelServer.directGreeting(
            offer.incarnation(), maxBytes, dependencies.fallback().replyAddress())
        : ChannelServer.greeting(offer.token(), offer.incarnation(), maxBytes);
  }

  /** Returns whether a process listens at the address of this offer. */
  CompletionStage<StreamManager.Reachability> probe(ChannelOffer offer) {
    return peerOf(offer)
        .map(worker -> dependencies.streams().probe(worker, address(offer)))
        .orElseGet(() -> CompletableFuture.completedStage(StreamManager.Reachability.SILENT));
  }

  private static HostPort address(ChannelOffer offer) {
    return new HostPort(offer.host(), offer.port());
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

package io.cusinart.core.submission.routing;

import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.submission.fallback.ChannelOffer;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.TransportStream;
import io.cusinart.core.transport.resumption.ChannelLink;
import io.cusinart.core.transport.resumption.ChannelSession;
import io.cusinart.core.transport.resumption.KeptBytes;
import io.cusinart.core.transport.resumption.SessionId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Opens the channels on which executors receive tasks and send replies. Thread-safe. */
final class TaskChannelConnector {

  /**
   * The state that all channels to one executor share.
   *
   * @param id empty if the channel was offered with a token, which allows no resumption
   */
  record Session(Optional<SessionId> id, ChannelSession<Request, Reply> messages) {}

  private final ChannelSupervisor.Dependencies dependencies;
  private final KeptBytes limit;

  /**
   * Begins at the clock's value, so that the numbers also rise after a restart of the supervisor.
   */
  private final AtomicLong sessionNumbers = new AtomicLong(System.nanoTime());

  TaskChannelConnector(ChannelSupervisor.Dependencies dependencies) {
    this.dependencies = dependencies;
    this.limit = KeptBytes.forMessagesOf(dependencies.transport().maxMessageBytes());
  }

  /** Begins a session, which replaces any earlier one with that executor. */
  Session beginSession(ChannelSupervisor.OpenChannel request) {
    if (request.directOffer().isEmpty()) {
      return new Session(Optional.empty(), ChannelSession.unnumbered(RequestCodec.INSTANCE::weigh));
    }
    return new Session(
        Optional.of(new SessionId(dependencies.self(), sessionNumbers.incrementAndGet())),
        ChannelSession.resumable(RequestCodec.INSTANCE::weigh, limit, this::withRemainingTime));
  }

  /** An executor does not start an attempt that has no time left, such as that of an ended task. */
  private Request withRemainingTime(Request request) {
    return request instanceof Request.RunTask task
        ? new Request.RunTask(
            task.key(),
            dependencies.remainingNanos().applyAsLong(task.key()),
            task.predictedNanos(),
            task.blocking(),
            task.priority(),
            task.computation(),
            task.input(),
            task.elements(),
            task.depth(),
            task.origin(),
            task.memoryBytes())
        : request;
  }

  /**
   * Opens the offered channel. Fails like {@link StreamManager#negotiateWith}.
   *
   * @param onClosed called on an event loop when the channel has closed
   */
  CompletionStage<ChannelLink<Request, Reply>> connect(
      ChannelOffer offer,
      Session session,
      BiConsumer<ChannelLink<Request, Reply>, CloseReason> onClosed) {
    Optional<PeerId> worker = peerOf(offer);
    if (worker.isEmpty()) {
      return CompletableFuture.failedStage(
          new IllegalStateException("the node has left the cluster"));
    }
    var listener = new Listener(onClosed);
    return dependencies
        .transport()
        .streams()
        .negotiateWith(
            worker.get(),
            address(offer),
            ChannelServer.MAGIC,
            greeting(offer, session),
            stream -> channel(offer, session, stream, listener).channel())
        .thenApply(_ -> Objects.requireNonNull(listener.channel));
  }

  private Optional<PeerId> peerOf(ChannelOffer offer) {
    long incarnation = offer.incarnation();
    return dependencies.nodes().nameOf(incarnation).map(name -> new PeerId(name, incarnation));
  }

  private byte[] greeting(ChannelOffer offer, Session session) {
    long maxBytes = dependencies.transport().maxMessageBytes();
    return offer.token() == ChannelServer.NO_TOKEN
        ? ChannelServer.directGreeting(
            offer.incarnation(), maxBytes, session.id(), dependencies.fallback().replyAddress())
        : ChannelServer.greeting(offer.token(), offer.incarnation(), maxBytes);
  }

  /** Returns whether a process listens at the address of this offer. */
  CompletionStage<StreamManager.Reachability> probe(ChannelOffer offer) {
    return peerOf(offer)
        .map(worker -> dependencies.transport().streams().probe(worker, address(offer)))
        .orElseGet(() -> CompletableFuture.completedStage(StreamManager.Reachability.SILENT));
  }

  private static HostPort address(ChannelOffer offer) {
    return new HostPort(offer.host(), offer.port());
  }

  private ChannelLink<Request, Reply> channel(
      ChannelOffer offer, Session session, TransportStream stream, Listener listener) {
    long most = dependencies.transport().maxMessageBytes();
    var format =
        new CommunicationChannel.Format<>(
            RequestCodec.INSTANCE,
            ReplyCodec.INSTANCE,
            offer.mostBytes() < 1 ? most : Math.min(most, offer.mostBytes()),
            most);
    var channel =
        ChannelLink.create(
            session.messages(),
            stream,
            format,
            dependencies.transport().streams().settings().channel(),
            listener);
    listener.channel = channel;
    return channel;
  }

  /** Passes the events of one channel from its event loop to their receivers. */
  private final class Listener implements ChannelListener<Request, Reply> {

    private final BiConsumer<ChannelLink<Request, Reply>, CloseReason> onClosed;
    private @Nullable ChannelLink<Request, Reply> channel;

    Listener(BiConsumer<ChannelLink<Request, Reply>, CloseReason> onClosed) {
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
      ChannelLink<Request, Reply> ended = channel;
      if (ended != null) {
        onClosed.accept(ended, reason);
      }
    }
  }
}

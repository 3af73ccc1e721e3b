package io.cusinart.core.transport;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.settings.PoolSettings;
import io.cusinart.core.transport.security.PeerIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP connection between two nodes: frames, keep-alive and goodbye. It carries at most one stream
 * at a time, whose state is a {@link StreamLifecycle}. Confined to its event loop, except for the
 * methods marked as thread-safe.
 */
final class Connection extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /** Callbacks of a connection to the {@link StreamManager} that owns it. */
  interface Owner {

    /** Called when the connection is established. */
    void opened(Connection connection);

    /** Called when the connection is closed. */
    void closed(Connection connection);

    /** Returns the handler for streams of this magic, or null if there is none. */
    @Nullable StreamHandler handler(int magic);

    /** Logs a fault of the peer. */
    void reportFault(String fault);

    /** Throws {@link StreamRejectedException} if the peer may not open streams of this magic. */
    default void authorize(int magic, Connection connection) {}
  }

  /** Time for the peer to read the goodbye and close the connection. */
  private static final long GOODBYE_MILLIS = 500;

  private static final String NO_GOODBYE = "closed without a goodbye";

  /** A port with TLS closes a plain connection without a reply. */
  private static final String TLS_HINT = "; it may have ended, or require TLS";

  private final Owner owner;
  private final KeepAlivePolicy keepAlive;
  private final @Nullable ConnectionPool pool;
  private final StreamLifecycle stream;
  private @Nullable Channel channel;
  private @Nullable SslHandler tls;
  private @Nullable DirectWriteSocketChannel directWriter;
  private @Nullable Future<?> keepAliveTimer;
  private @Nullable CloseReason reason;
  private boolean pongDue;
  private boolean relayed;
  private volatile String peer;
  private volatile boolean closed;
  private volatile boolean fresh = true;

  /** Creates an outbound connection of this pool, or an inbound one if {@code pool} is null. */
  Connection(Owner owner, PoolSettings times, @Nullable ConnectionPool pool) {
    this.owner = owner;
    boolean keepsUnused = pool == null || pool.limit().keepsUnused();
    this.keepAlive =
        new KeepAlivePolicy(
            keepsUnused ? times : KeepAlivePolicy.closingSoon(times), System.nanoTime());
    this.pool = pool;
    this.stream = new StreamLifecycle(this, owner);
    this.peer = pool == null ? "a peer" : pool.peer();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = context.channel();
    tls = ChannelBootstraps.innermostTls(context.channel());
    // With TLS, senders cannot write on their own threads, because only the event loop can encrypt.
    directWriter =
        tls == null && channel instanceof DirectWriteSocketChannel direct ? direct : null;
  }

  Channel channel() {
    return Objects.requireNonNull(channel, "a connection is used once it is in its pipeline");
  }

  String peer() {
    return peer;
  }

  /** Returns whether the peer opened this connection. */
  boolean accepted() {
    return pool == null;
  }

  /** Returns whether the connection is closed. Thread-safe. */
  boolean isClosed() {
    return closed;
  }

  /** Returns the reason for a message. Thread-safe once {@link #isClosed} has returned true. */
  String whyClosed() {
    CloseReason known = reason;
    return known == null || known.detail().equals(NO_GOODBYE)
        ? NO_GOODBYE + TLS_HINT
        : known.detail();
  }

  /**
   * Returns whether no stream was ever requested on this connection. One that was used before may
   * have failed while it was idle.
   */
  boolean fresh() {
    return fresh;
  }

  /** Returns the peer's identity by its certificate, after the handshake; empty without TLS. */
  Optional<PeerIdentity> identity() {
    return Optional.ofNullable(tls).map(each -> PeerIdentity.of(each.engine().getSession()));
  }

  /** Closes the connection and returns the failure if the peer's certificate names another node. */
  Optional<NegotiationFailure> closeIfNot(NodeId wanted) {
    return identity()
        .filter(found -> !found.mayBeNamed(wanted))
        .map(PeerIdentity::name)
        .map(found -> {
          String why = "expected node %s but %s answered".formatted(wanted, found);
          goodbye(why);
          return new NegotiationFailure(
              NegotiationFailure.Kind.WRONG_PEER, "no stream to %s: %s".formatted(peer(), why));
        });
  }

  boolean carries(TransportStream candidate) {
    return stream.carries(candidate);
  }

  /** Runs the task on the event loop. Returns false if the event loop has ended. Thread-safe. */
  boolean execute(Runnable task) {
    try {
      channel().eventLoop().execute(task);
      return true;
    } catch (RejectedExecutionException gone) {
      return false;
    }
  }

  /** Like {@link #execute}, after a delay. Returns null if the event loop has ended. */
  @Nullable Future<?> schedule(Duration delay, Runnable task) {
    try {
      return channel().eventLoop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException gone) {
      return null;
    }
  }

  /** Thread-safe; see {@link DirectWriteSocketChannel#writeNow}. */
  boolean writeNow(TransportStream sender, ByteBuf frame) {
    return directWriter != null && directWriter.writeNow(sender, frame);
  }

  /** Permits direct writes by the senders of this stream, or by none if null. */
  void permitDirectWrites(@Nullable TransportStream sender) {
    if (directWriter != null) {
      directWriter.permitWrites(sender);
    }
  }

  void write(ByteBuf frame) {
    var _ = channel().write(frame, channel().voidPromise());
  }

  /** Failures are reported to {@link #exceptionCaught}. */
  void flush(ByteBuf frame) {
    var _ = channel().writeAndFlush(frame, channel().voidPromise());
  }

  private void closeChannel() {
    var _ = channel().close();
  }

  void send(FrameKind kind, String text) {
    flush(FrameEncoder.text(channel().alloc(), kind, text));
  }

  /** Requests a stream from the peer. Thread-safe. */
  <L extends StreamListener> CompletableFuture<L> open(StreamRequest<L> request) {
    var opened = new CompletableFuture<L>();
    if (!execute(() -> open(request, opened))) {
      opened.completeExceptionally(Connector.closedFailure());
    }
    return opened;
  }

  private <L extends StreamListener> void open(
      StreamRequest<L> request, CompletableFuture<L> opened) {
    if (channel().isActive() && reason == null && stream.isFree()) {
      fresh = false;
      stream.request(request, opened);
    } else {
      opened.completeExceptionally(
          unreachable(
              reason == null ? "the connection was closed before it was used" : reason.detail()));
    }
  }

  NegotiationFailure unreachable(String why) {
    return new NegotiationFailure(
        NegotiationFailure.Kind.UNREACHABLE,
        "no stream to %s: %s".formatted(peer(), why) + (why.equals(NO_GOODBYE) ? TLS_HINT : ""));
  }

  /** Ends this stream unless it has already ended. Thread-safe. */
  void endStream(TransportStream candidate) {
    var _ =
        execute(() -> {
          if (stream.end(candidate)) {
            keepAlive.streamChanged(System.nanoTime());
          }
        });
  }

  /** Called when both sides have ended the stream, so that the connection can carry another. */
  void onStreamReleased() {
    keepAlive.streamChanged(System.nanoTime());
    if (pool != null) {
      pool.idle(this);
    }
  }

  /** Sends a goodbye with this reason and closes the connection. Thread-safe. */
  void goodbye(String why) {
    var _ =
        execute(() -> {
          if (reason == null && channel().isActive()) {
            send(FrameKind.GOODBYE, why);
            end(CloseReason.planned(why));
            // The peer closes once it has read the goodbye. If this node closed first while it had
            // unread bytes, the connection would be reset, and the peer would not receive the
            // goodbye.
            var _ = schedule(Duration.ofMillis(GOODBYE_MILLIS), this::closeChannel);
          }
        });
  }

  /**
   * Ends this connection without a frame, and passes its socket on. The handlers are removed in a
   * later task, because the decoder is still running.
   */
  void handOver(Consumer<RawSocket> next) {
    end(CloseReason.planned("the socket was handed over"));
    cancelKeepAlive();
    var _ =
        execute(() -> {
          if (channel().isActive()) {
            closed = true;
            owner.closed(this);
            ChannelPipeline pipeline = channel().pipeline();
            while (pipeline.last() != null && !(pipeline.last() instanceof SslHandler)) {
              pipeline.removeLast();
            }
            next.accept(new RawSocket(channel()));
          }
        });
  }

  /** Keeps the connection open while the peer is silent for at most this time. */
  void allowSilence(Duration longest) {
    keepAlive.allowSilence(longest);
  }

  /** Records that the peer has opened this connection through a relay. */
  void markRelayed() {
    relayed = true;
  }

  /** Closes the connection without a goodbye. */
  void closeSilently() {
    close(CloseReason.planned("closed without a goodbye by this node"));
  }

  /** Closes the socket without waiting for a TLS handshake in progress. Thread-safe. */
  void abort() {
    var _ =
        execute(() -> {
          end(CloseReason.planned("closed without a goodbye by this node"));
          ChannelBootstraps.closeSocket(channel());
        });
  }

  private void close(CloseReason why) {
    end(why);
    closeChannel();
  }

  /** Ends the stream. Only the reason of the first call is used. */
  private void end(CloseReason why) {
    if (reason != null) {
      return;
    }
    // A relay that dies resets the connection, which then says as little about the peer as silence.
    boolean isInconclusive = relayed && why.kind() == CloseReason.Kind.BROKEN;
    reason = isInconclusive ? new CloseReason(CloseReason.Kind.SILENT, why.detail()) : why;
    if (pool != null) {
      pool.closing(this);
    }
    stream.close(reason);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    peer = String.valueOf(context.channel().remoteAddress());
    if (pool != null) {
      var _ = context.write(Unpooled.copyInt(FrameDecoder.PREFACE));
    }
    scheduleKeepAlive();
    owner.opened(this);
  }

  private void scheduleKeepAlive() {
    keepAliveTimer =
        schedule(
            Duration.ofNanos(keepAlive.nanosToNextCheck(System.nanoTime())), this::checkKeepAlive);
  }

  private void cancelKeepAlive() {
    if (keepAliveTimer != null) {
      keepAliveTimer.cancel(false);
    }
  }

  private void checkKeepAlive() {
    keepAlive.discountOwnPause(System.nanoTime());
    scheduleKeepAlive();
    if (tls != null && !tls.handshakeFuture().isDone()) {
      // The handshake has its own timeout.
      keepAlive.onRead(System.nanoTime());
      keepAlive.streamChanged(System.nanoTime());
      return;
    }
    boolean unused = pool != null && stream.isFree();
    switch (keepAlive.check(System.nanoTime(), stream.isEnding(), unused)) {
      case KeepAlivePolicy.Action.Wait() -> {}
      case KeepAlivePolicy.Action.Ping() -> send(FrameKind.PING, "");
      case KeepAlivePolicy.Action.CloseIdle() -> goodbye("idle");
      case KeepAlivePolicy.Action.GiveUp(CloseReason why) -> close(why);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    TransportFrame frame = (TransportFrame) message;
    try {
      keepAlive.onRead(System.nanoTime());
      if (reason == null) {
        received(frame.kind(), frame.body());
      } else if (frame.kind() == FrameKind.GOODBYE) {
        closeChannel();
      }
    } finally {
      frame.body().release();
    }
  }

  private void received(FrameKind kind, ByteBuf body) {
    switch (kind) {
      case PING -> pongDue = true;
      case PONG -> {}
      case GOODBYE ->
          close(CloseReason.planned("the peer said: " + body.toString(StandardCharsets.UTF_8)));
      case OPEN -> stream.onOpen(body);
      case ACCEPT -> stream.onAccept();
      case REFUSE -> stream.onRefuse(body.toString(StandardCharsets.UTF_8));
      case END -> stream.onEnd();
      case MESSAGES, LARGE, MORE -> stream.onFrame(kind, body);
    }
  }

  /**
   * Answers all pings that arrived in one read with one pong. Sends none while the peer does not
   * read, because the pongs would accumulate in memory.
   */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (pongDue && reason == null && channel().isWritable()) {
      send(FrameKind.PONG, "");
    }
    pongDue = false;
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel().isWritable()) {
      stream.onWritable();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    cancelKeepAlive();
    closed = true;
    // Updates the owner's counts first, because a listener may throw an exception.
    owner.closed(this);
    if (pool != null) {
      pool.closed(this);
    }
    end(CloseReason.broken(NO_GOODBYE));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    Throwable cause =
        thrown instanceof DecoderException wrapped && wrapped.getCause() != null
            ? wrapped.getCause()
            : thrown;
    switch (cause) {
      case ProtocolFailure failure ->
          owner.reportFault(
              "Connection with %s closed: %s".formatted(peer(), failure.getMessage()));
      case SSLException abandoned when ChannelBootstraps.isAbandoned(abandoned) ->
          LOG.debug("Connection with {} abandoned during the handshake", peer(), abandoned);
      case SSLException refused ->
          owner.reportFault(
              "Connection with %s refused: %s"
                  .formatted(peer(), ChannelBootstraps.reason(refused)));
      case OutOfMemoryError full ->
          owner.reportFault(
              "Connection with %s closed: this JVM is out of memory (%s)"
                  .formatted(peer(), full.getMessage()));
      case IOException broken -> LOG.debug("Connection with {} broken", peer(), broken);
      default -> LOG.error("Connection with {} closed", peer(), cause);
    }
    close(CloseReason.broken(ChannelBootstraps.reason(cause)));
  }
}

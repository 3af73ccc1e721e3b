package io.cusinart.http.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The flow control of the streams of one HTTP/2 connection, which Vert.x does not expose. Used on
 * the channel's event loop.
 */
final class Http2Streams {

  private static final long RESET_TIMEOUT_MILLIS = 500;

  private final Http2ConnectionHandler handler;
  private final Channel channel;
  private final ClientConnection connection;
  private final Http2Connection.PropertyKey exchangeKey;

  Http2Streams(
      Http2ConnectionHandler handler,
      Channel channel,
      ClientConnection connection,
      Runnable onFrame) {
    this.handler = handler;
    this.channel = channel;
    this.connection = connection;
    this.exchangeKey = handler.connection().newKey();
    handler.decoder().frameListener(new FrameListener(onFrame));
    handler
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                exchangeOf(stream.id()).ifPresent(ClientExchange::finish);
              }
            });
  }

  private Optional<ClientExchange> exchangeOf(int streamId) {
    return Optional.ofNullable(handler.connection().stream(streamId))
        .map(stream -> stream.getProperty(exchangeKey));
  }

  /** Returns the stream of a request that has just arrived. */
  Stream find(HttpServerRequest request) {
    return new Stream(handler.connection().stream((int) request.streamId()));
  }

  /** One stream. */
  final class Stream {

    private final Http2Stream stream;
    private int lastWindow;

    private Stream(Http2Stream stream) {
      this.stream = stream;
    }

    void attach(ClientExchange exchange) {
      stream.setProperty(exchangeKey, exchange);
    }

    /** Returns whether the stream has sent data since the last call. */
    boolean hasSent() {
      int before = lastWindow;
      lastWindow = handler.encoder().flowController().windowSize(stream);
      return lastWindow < before;
    }

    /** Returns whether the client's window allows more data on this stream. */
    boolean maySend() {
      return handler.encoder().flowController().windowSize(stream) > 0;
    }

    /** Lets the client send this many more bytes ahead. */
    void widenWindow(int bytes) {
      try {
        handler.decoder().flowController().incrementWindowSize(stream, bytes);
      } catch (Http2Exception _) {
        reset(0);
      }
    }

    /**
     * Cancels the stream; Vert.x refuses that after the end of the reply, although it is still
     * queued. Netty drops the queue only once the reset is written, so a client that reads nothing
     * loses its connection.
     *
     * @param queuedBytes the output of the stream, which counts for the connection until then
     */
    void reset(long queuedBytes) {
      ChannelHandlerContext context = channel.pipeline().context(handler);
      if (context == null) {
        return;
      }
      ChannelFuture written =
          handler.resetStream(context, stream.id(), Http2Error.CANCEL.code(), context.newPromise());
      channel.flush();
      if (!written.isDone()) {
        var _ = connection.lease().add(queuedBytes);
        var _ = written.addListener(_ -> connection.lease().add(-queuedBytes));
        Runnable check =
            () -> {
              if (!written.isDone()) {
                connection.abort();
              }
            };
        var _ = channel.eventLoop().schedule(check, RESET_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  private final class FrameListener extends Http2FrameListenerDecorator {

    private final Runnable onFrame;

    FrameListener(Runnable onFrame) {
      super(handler.decoder().frameListener());
      this.onFrame = onFrame;
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean end)
        throws Http2Exception {
      onFrame.run();
      int consumed = super.onDataRead(context, streamId, data, padding, end);
      exchangeOf(streamId).ifPresent(ClientExchange::onData);
      return consumed;
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int increment)
        throws Http2Exception {
      onFrame.run();
      exchangeOf(streamId).ifPresent(each -> each.lease().onProgress());
      super.onWindowUpdateRead(context, streamId, increment);
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) throws Http2Exception {
      onFrame.run();
      super.onPingRead(context, data);
    }
  }
}

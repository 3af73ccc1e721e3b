package io.cusinart.core.transport;

import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A socket that carries no {@link Connection}, because a {@link SocketHandover} is being agreed on.
 * It keeps the bytes that arrive until other handlers {@linkplain #attach take its place}.
 * Thread-safe; never blocks.
 */
final class RawSocket {

  /** A peer sends at most a preface and one request before it waits for an answer. */
  private static final int MAX_HELD_BYTES = 2 * FrameEncoder.MAX_BODY;

  private final Channel channel;
  private final Holder holder = new Holder();
  private final Watcher watcher = new Watcher();

  // The following fields are used only on the event loop.
  private @Nullable CompletableFuture<SocketHandover.Outcome> answer;
  private String whyClosed = "the connection was closed";

  /** Adds its handlers to the end of the channel's pipeline. Called on the event loop. */
  RawSocket(Channel channel) {
    this.channel = channel;
    channel.pipeline().addLast(holder, watcher);
  }

  Channel channel() {
    return channel;
  }

  /** Requests a handover and returns the answer. Fails with a {@link NegotiationFailure}. */
  CompletableFuture<SocketHandover.Outcome> request(int magic, long argument) {
    var requested = new CompletableFuture<SocketHandover.Outcome>();
    return runOnEventLoop(
            () -> {
              answer = requested;
              ByteBuf frame = FrameEncoder.begin(channel.alloc(), FrameKind.OPEN, 1 + Long.BYTES);
              var _ = channel.write(Unpooled.copyInt(FrameDecoder.PREFACE));
              var _ = send(frame.writeByte(magic).writeLong(argument));
            })
        .thenCompose(_ -> requested);
  }

  /**
   * Answers the peer's request, and closes the socket if the outcome is a failure. Completes when
   * later writes can no longer overtake the answer.
   */
  CompletableFuture<?> answer(SocketHandover.Outcome outcome) {
    return runOnEventLoop(() -> {
      ByteBuf frame = FrameEncoder.begin(channel.alloc(), FrameKind.ACCEPT, 1);
      ChannelFuture sent = send(frame.writeByte(outcome.number));
      if (!outcome.isConnected()) {
        sent.addListener(_ -> close());
      }
    });
  }

  private ChannelFuture send(ByteBuf frame) {
    return channel.writeAndFlush(FrameEncoder.end(frame));
  }

  /**
   * Gives the socket to other handlers, which see it become active and then receive the bytes that
   * were kept. Fails with a {@link NegotiationFailure} if the socket is closed.
   *
   * @param handlers adds them to the end of the pipeline, on the event loop
   */
  <T> CompletableFuture<T> attach(Function<Channel, T> handlers) {
    return onEventLoop(() -> {
      channel.pipeline().remove(watcher);
      T attached = handlers.apply(channel);
      channel.pipeline().context(holder).fireChannelActive();
      channel.pipeline().remove(holder);
      return attached;
    });
  }

  void close() {
    ChannelBootstraps.closeSocket(channel);
  }

  private CompletableFuture<?> runOnEventLoop(Runnable action) {
    return onEventLoop(() -> {
      action.run();
      return channel;
    });
  }

  /** Never runs the action at once, so that actions keep their order and none runs in a decoder. */
  private <T> CompletableFuture<T> onEventLoop(Supplier<T> action) {
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            if (!channel.isActive()) {
              throw new NegotiationFailure(NegotiationFailure.Kind.UNREACHABLE, whyClosed);
            }
            return action.get();
          },
          channel.eventLoop());
    } catch (RejectedExecutionException gone) {
      return CompletableFuture.failedFuture(Connector.closedFailure());
    }
  }

  private void fail(NegotiationFailure.Kind kind, String why) {
    CompletableFuture<SocketHandover.Outcome> requested = answer;
    answer = null;
    if (requested != null) {
      requested.completeExceptionally(new NegotiationFailure(kind, why));
    }
  }

  /** Reads frames up to the answer, and leaves the bytes after it to the next handlers. */
  private final class Holder extends ByteToMessageDecoder {

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.readableBytes() > MAX_HELD_BYTES) {
        in.skipBytes(in.readableBytes());
        throw new ProtocolFailure("it sends data without waiting for an answer");
      }
      CompletableFuture<SocketHandover.Outcome> requested = answer;
      if (requested == null || in.readableBytes() < FrameEncoder.HEADER_BYTES) {
        return;
      }
      long length = in.getUnsignedInt(in.readerIndex());
      if (length < 1 || length > FrameEncoder.MAX_BODY) {
        in.skipBytes(in.readableBytes());
        throw new ProtocolFailure("it is not the port of a node, or requires TLS");
      }
      if (in.readableBytes() >= FrameEncoder.LENGTH_BYTES + length) {
        ByteBuf frame = in.skipBytes(FrameEncoder.LENGTH_BYTES).readSlice((int) length);
        onFrame(FrameKind.of(frame.readUnsignedByte()), frame, requested);
      }
    }

    private void onFrame(
        FrameKind kind, ByteBuf body, CompletableFuture<SocketHandover.Outcome> requested) {
      switch (kind) {
        case PING -> {}
        case ACCEPT -> {
          SocketHandover.Outcome outcome = SocketHandover.Outcome.read(body);
          answer = null;
          requested.complete(outcome);
        }
        case REFUSE, GOODBYE ->
            fail(NegotiationFailure.Kind.STREAM_REFUSED, body.toString(StandardCharsets.UTF_8));
        default -> throw new ProtocolFailure("a frame of kind %s is no answer".formatted(kind));
      }
    }
  }

  /** Fails the request when the socket fails. */
  private final class Watcher extends ChannelInboundHandlerAdapter {

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      fail(NegotiationFailure.Kind.UNREACHABLE, whyClosed);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
      whyClosed = ChannelBootstraps.reason(thrown);
      close();
    }
  }
}

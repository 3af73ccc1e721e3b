package io.cusinart.core.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the bytes of its socket to another, which has a splice in the opposite direction. Stops
 * reading while the other socket's buffer is full, so a slow receiver slows the sender and costs
 * the relay no memory. Confined to the event loop of its socket.
 */
final class Splice extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(Splice.class);

  private final Channel other;
  private final Duration linger;

  private Splice(Channel other, Duration linger) {
    this.other = other;
    this.linger = linger;
  }

  /**
   * Copies bytes between two sockets until one of them closes.
   *
   * @param linger the time for the other one to read what was copied before
   */
  static void join(RawSocket first, RawSocket second, Duration linger) {
    copy(first, second, linger);
    copy(second, first, linger);
  }

  private static void copy(RawSocket from, RawSocket to, Duration linger) {
    var _ =
        from.attach(channel -> channel.pipeline().addLast(new Splice(to.channel(), linger)))
            .whenComplete((_, closed) -> {
              if (closed != null) {
                to.close();
              }
            });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    var _ = other.write(bytes, other.voidPromise());
    if (!other.isWritable()) {
      context.channel().config().setAutoRead(false);
      other.flush();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    other.flush();
  }

  /** Resumes on the other socket's event loop, so that this cannot overtake the stop. */
  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (context.channel().isWritable()) {
      other.eventLoop().execute(() -> other.config().setAutoRead(true));
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    Runnable close = () -> ChannelBootstraps.closeSocket(other);
    try {
      Future<?> late = other.eventLoop().schedule(close, linger.toNanos(), TimeUnit.NANOSECONDS);
      other.closeFuture().addListener(_ -> late.cancel(false));
      other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> close.run());
    } catch (RejectedExecutionException _) {
      // An event loop closes its sockets when it ends.
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    LOG.debug("A relayed connection with {} broke", context.channel().remoteAddress(), thrown);
    ChannelBootstraps.closeSocket(context.channel());
  }
}

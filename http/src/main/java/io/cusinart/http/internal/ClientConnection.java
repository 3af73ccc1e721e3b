package io.cusinart.http.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.nio.AbstractNioChannel;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches one connection at its socket, and closes it when its deadline passes or its lease is
 * revoked. The protocol reports the {@link ExchangeState}; output that the socket has not taken
 * always means {@link ExchangeState#WAITING}. Used on the channel's event loop.
 */
public final class ClientConnection {

  /** A client that transfers less than this within {@link ClientActivity#SLOW_NANOS} is slow. */
  static final int BUFFER_BYTES = 256 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final long MAX_TICK_NANOS = Duration.ofMillis(500).toNanos();
  private static final long MIN_TICK_NANOS = Duration.ofMillis(10).toNanos();

  /** The requests of a connection, if each has a lease of its own, which counts its reply. */
  interface Requests {

    /** Thread-safe. */
    Stream<BufferLease> leases();

    void tick(long nanos, boolean outputHasAdvanced);
  }

  private final ClientPort port;
  private final Channel channel;
  private final BufferLease lease;
  private final long tickNanos;
  private final SocketHandler socket = new SocketHandler();
  private volatile @Nullable Requests requests;
  private ExchangeState state;
  private boolean tickScheduled;
  private boolean closing;
  private long unsentBytes;
  private long receivedBytes;
  private long outputPosition;

  ClientConnection(ClientPort port, Channel channel, ExchangeState state) {
    this.port = port;
    this.channel = channel;
    this.state = state;
    this.lease = new BufferLease(port, state, () -> execute(this::abort));
    long shortest =
        Math.min(port.settings().idleTimeout().toNanos(), port.settings().stallTimeout().toNanos());
    this.tickNanos = Math.clamp(shortest / 8, MIN_TICK_NANOS, MAX_TICK_NANOS);
  }

  void start() {
    channel.pipeline().addFirst(socket);
    var _ =
        channel
            .closeFuture()
            .addListener(_ -> {
              lease.close();
              port.registry().remove(this);
            });
    scheduleTick();
  }

  /** Returns the lease in which the protocol counts its buffers. Thread-safe. */
  public BufferLease lease() {
    return lease;
  }

  /** Returns the port. Thread-safe. */
  public ClientPort port() {
    return port;
  }

  /** Sets what the protocol is waiting for. */
  public void setState(ExchangeState next) {
    if (state != next) {
      state = next;
      publishState();
    }
  }

  private void publishState() {
    lease.setState(unsentBytes > 0 ? ExchangeState.WAITING : state);
    scheduleTick();
  }

  void setRequests(Requests open) {
    requests = open;
  }

  Stream<BufferLease> requestLeases() {
    Requests open = requests;
    return open == null ? Stream.empty() : open.leases();
  }

  Stream<BufferLease> leases() {
    return Stream.concat(Stream.of(lease), requestLeases());
  }

  /** Returns how long the whole connection has been dispensable, or -1. Thread-safe. */
  long dispensableNanos() {
    long own = port.dispensableNanos(lease);
    return own >= 0 ? own : requestLeases().mapToLong(port::dispensableNanos).min().orElse(-1);
  }

  /** Runs an action on the event loop, unless the server has stopped. Thread-safe. */
  void execute(Runnable action) {
    try {
      channel.eventLoop().execute(action);
    } catch (RejectedExecutionException _) {
      // The event loop has closed its channels.
    }
  }

  private void scheduleTick() {
    if (!tickScheduled && channel.isOpen()) {
      tickScheduled = true;
      var _ = channel.eventLoop().schedule(this::tick, tickNanos, TimeUnit.NANOSECONDS);
    }
  }

  private void tick() {
    boolean advanced = channel.isOpen() && hasOutputAdvanced();
    if (advanced) {
      lease.onProgress();
    }
    Requests open = requests;
    if (open != null) {
      open.tick(tickNanos, advanced);
    }
    ClientActivity activity = lease.tick(tickNanos);
    if (activity.bytes() > 0) {
      var _ = port.isExhausted(); // Many small leases may exhaust the budget without any growing.
    }
    if (activity.isOverdue(port.settings()) || closing) {
      expire(activity.state());
    }
    tickScheduled = false;
    if (open != null || needsTick(activity)) {
      scheduleTick();
    }
  }

  private boolean needsTick(ClientActivity activity) {
    return switch (activity.state()) {
      case BUSY -> false;
      case WAITING, IDLE -> true;
      case UNUSED, QUIET -> !activity.mayLosePlace(port.settings()) || activity.bytes() > 0;
    };
  }

  /**
   * Tries to write, and returns whether the socket has taken output since the last tick. The kernel
   * signals a socket as writable only when a third of its buffer is free, which takes a slow reader
   * minutes.
   */
  private boolean hasOutputAdvanced() {
    if (unsentBytes > 0 && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
      nio.forceFlush();
      countUnsent();
    }
    ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
    long before = outputPosition;
    outputPosition =
        output == null || output.isEmpty()
            ? 0
            : ((long) System.identityHashCode(output.current()) << 32) + output.currentProgress();
    return outputPosition != before;
  }

  private void countUnsent() {
    ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
    long now = output == null ? 0 : output.totalPendingWriteBytes();
    long difference = now - unsentBytes;
    if (difference != 0) {
      unsentBytes = now;
      publishState();
      if (difference < 0 && (now == 0 || difference <= -BUFFER_BYTES)) {
        lease.onBufferTransferred();
      }
      if (requests == null) {
        var _ = lease.add(difference);
      }
    }
  }

  /** Closes an idle connection through its protocol first, which for HTTP/2 sends a GOAWAY. */
  private void expire(ExchangeState reason) {
    if (reason == ExchangeState.IDLE && !closing) {
      closing = true;
      var _ = channel.close();
    } else if (channel.isOpen()) {
      LOG.debug("Closing the connection of [{}], which has stalled", channel.remoteAddress());
      abort();
    }
  }

  /** Closes the socket at once. Closing through the protocol would wait for unsent output. */
  void abort() {
    ChannelHandlerContext head = channel.pipeline().context(socket);
    if (head != null && channel.isOpen()) {
      if (unsentBytes > 0) {
        // Without a reset, the kernel would keep its part of the output for minutes.
        channel.config().setOption(ChannelOption.SO_LINGER, 0);
      }
      var _ = head.close();
    }
  }

  private final class SocketHandler extends ChannelDuplexHandler {

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      // A client that sends the head of a request byte by byte is still idle.
      if (state != ExchangeState.IDLE && message instanceof ByteBuf bytes) {
        receivedBytes += bytes.readableBytes();
        if (receivedBytes >= BUFFER_BYTES) {
          receivedBytes = 0;
          lease.onBufferTransferred();
        } else {
          lease.onProgress();
        }
        scheduleTick();
      }
      context.fireChannelRead(message);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      context.flush();
      countUnsent();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      if (channel.isWritable()) {
        countUnsent();
      }
      context.fireChannelWritabilityChanged();
    }
  }
}

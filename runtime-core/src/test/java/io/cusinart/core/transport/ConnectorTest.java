package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.open;
import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.transport.NegotiationFailure.Kind;
import io.cusinart.core.transport.Peers.RecordingListener;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Connections to addresses with and without a listening process. */
@ExtendWith(NoLeaks.class)
final class ConnectorTest {

  private final StreamManager client = Peers.start(Peers.pool());

  @AfterEach
  void stop() {
    client.close();
  }

  @Test
  void connectionToAnUnusedPortIsRefusedAfterAllAttempts() throws Exception {
    InetSocketAddress unusedPort;
    try (var socket = Peers.listening(1)) {
      unusedPort = Peers.addressOf(socket);
    }
    long start = System.nanoTime();

    Peers.assertFailsWith(
        open(client, unusedPort, new RecordingListener()),
        Kind.CONNECTION_REFUSED,
        "after 3 attempts");
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(140));
    assertThat(resultOf(client.probe(unusedPort))).isEqualTo(StreamManager.Reachability.REFUSES);
  }

  @Test
  void connectionThatTimesOutIsUnreachableAfterAllAttempts() throws Exception {
    var attempts = new AtomicInteger();
    var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (var listening = Peers.listening(1)) {
      var connector =
          new Connector(
              group, () -> false, (channel, _) -> channel.pipeline().addLast(timingOut(attempts)));
      var pool = new ConnectionPool("peer", Peers.ONE_CONNECTION, _ -> new CompletableFuture<>());

      Peers.assertFailsWith(
          connector.connect(Peers.addressOf(listening), pool, Peers.pool()),
          Kind.UNREACHABLE,
          "after 3 attempts");
      assertThat(attempts).hasValue(3);
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  /** Returns a handler that fails each attempt to connect before it reaches the network. */
  private static ChannelHandler timingOut(AtomicInteger attempts) {
    return new ChannelOutboundHandlerAdapter() {
      @Override
      public void connect(
          ChannelHandlerContext context,
          SocketAddress remote,
          SocketAddress local,
          ChannelPromise promise) {
        attempts.incrementAndGet();
        var _ = promise.setFailure(new ConnectTimeoutException());
      }
    };
  }

  /** The system may drop a connection beyond the backlog, or complete it and leave it unread. */
  @Test
  void addressThatDoesNotAnswerIsUnreachable() throws Exception {
    try (var full = Peers.listening(1)) {
      var sockets = fill(full);

      Peers.assertFailsWith(
          open(client, Peers.addressOf(full), new RecordingListener()),
          Kind.UNREACHABLE,
          Integer.toString(full.getLocalPort()));
      assertThat(resultOf(client.probe(Peers.addressOf(full))))
          .isNotEqualTo(StreamManager.Reachability.REFUSES);
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  /** Connects until the system drops connections beyond the backlog. */
  private static List<Socket> fill(ServerSocket full) throws Exception {
    var sockets = new ArrayList<Socket>();
    while (sockets.size() < 10) {
      var socket = new Socket();
      try {
        socket.connect(Peers.addressOf(full), 300);
        sockets.add(socket);
      } catch (java.net.SocketTimeoutException dropped) {
        socket.close();
        return sockets;
      }
    }
    throw new AssertionError("this system accepts beyond any backlog");
  }

  @Test
  void unknownHostIsUnreachable() {
    Peers.assertFailsWith(
        open(
            client,
            InetSocketAddress.createUnresolved("no-such-host.invalid", 1),
            new RecordingListener()),
        Kind.UNREACHABLE,
        "is not known; check the name");
  }

  @Test
  void probeOfAListeningPortReportsThatItAccepts() throws Exception {
    try (var listening = Peers.listening(1)) {
      assertThat(resultOf(client.probe(Peers.addressOf(listening))))
          .isEqualTo(StreamManager.Reachability.ACCEPTS);
    }
  }

  @Test
  void connectionThatClosesWhileItsCallerIsDescheduledFailsTheRequest() throws Exception {
    var loop = new OvertakingLoop();
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var connector =
          new Connector(
              loop,
              () -> false,
              (channel, pool) ->
                  channel
                      .pipeline()
                      .addLast(
                          loop.closer, new Connection(new RejectingOwner(), Peers.pool(), pool)));
      var peer = (InetSocketAddress) server.getLocalSocketAddress();
      var pool =
          new ConnectionPool(
              "peer",
              new ConnectionPool.Limit(1, "one"),
              each -> connector.connect(peer, each, Peers.pool()));

      assertThat(pool.acquire())
          .failsWithin(Duration.ofSeconds(20))
          .withThrowableThat()
          .withMessageContaining("it closes connections at once");
    } finally {
      loop.shutdownGracefully(0, 20, TimeUnit.SECONDS).sync();
    }
  }

  /** Delays the thread that starts a connection until that connection has opened and closed. */
  private static final class OvertakingLoop extends SingleThreadIoEventLoop {
    private final Thread caller = Thread.currentThread();
    private final CompletableFuture<Boolean> removed = new CompletableFuture<>();
    private volatile boolean connecting;

    final ChannelDuplexHandler closer =
        new ChannelDuplexHandler() {
          @Override
          public void connect(
              ChannelHandlerContext context,
              SocketAddress remote,
              SocketAddress local,
              ChannelPromise promise) {
            connecting = true;
            var _ = context.connect(remote, local, promise);
          }

          @Override
          public void channelActive(ChannelHandlerContext context) {
            var _ = context.close();
          }

          @Override
          public void handlerRemoved(ChannelHandlerContext context) {
            removed.complete(true);
          }
        };

    OvertakingLoop() {
      super(null, Thread.ofPlatform().factory(), NioIoHandler.newFactory());
    }

    @Override
    public void execute(Runnable task) {
      if (!Thread.currentThread().equals(caller) || removed.isDone()) {
        super.execute(task);
        return;
      }
      CompletableFuture.runAsync(task, super::execute).join();
      // The task may have queued the call of connect.
      CompletableFuture.runAsync(() -> {}, super::execute).join();
      if (connecting) {
        removed.join();
      }
    }
  }
}

package io.cusinart.core.transport;

import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.PoolSettings;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to other nodes, with retries, and probes addresses. Does not block;
 * thread-safe.
 */
final class Connector {

  private static final long FIRST_DELAY_MILLIS = 50;

  private final EventLoopGroup group;
  private final BooleanSupplier closed;
  private final BiConsumer<Channel, ConnectionPool> pipeline;

  /**
   * Creates a connector that uses these event loops.
   *
   * @param closed returns whether the node's transport is closed
   * @param pipeline adds a connection's handlers to a new channel, for this pool
   */
  Connector(
      EventLoopGroup group, BooleanSupplier closed, BiConsumer<Channel, ConnectionPool> pipeline) {
    this.group = group;
    this.closed = closed;
    this.pipeline = pipeline;
  }

  /** An attempt to connect; {@code number} counts from 1. */
  private record Attempt(
      InetSocketAddress peer,
      ConnectionPool pool,
      PoolSettings times,
      CompletableFuture<Connection> connected,
      int number,
      long startedNanos) {

    Attempt next() {
      return new Attempt(peer, pool, times, connected, number + 1, System.nanoTime());
    }
  }

  /**
   * Opens a connection for this pool and completes the handshake. Fails with a {@link
   * NegotiationFailure}.
   */
  CompletableFuture<Connection> connect(
      InetSocketAddress peer, ConnectionPool pool, PoolSettings times) {
    var connected = new CompletableFuture<Connection>();
    connect(new Attempt(peer, pool, times, connected, 1, System.nanoTime()));
    return connected;
  }

  /**
   * Starts the attempt on its channel's event loop. Another thread could add its listener too late,
   * when the channel has already closed and lost its handlers.
   */
  private void connect(Attempt attempt) {
    EventLoop loop = group.next();
    try {
      loop.execute(() -> connect(attempt, loop));
    } catch (RejectedExecutionException gone) {
      attempt.connected().completeExceptionally(closedFailure());
    }
  }

  private void connect(Attempt attempt, EventLoop loop) {
    if (closed.getAsBoolean()) {
      attempt.connected().completeExceptionally(closedFailure());
      return;
    }
    ChannelBootstraps.connecting(loop, attempt.times().connectTimeout())
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                pipeline.accept(channel, attempt.pool());
              }
            })
        .connect(attempt.peer())
        .addListener((ChannelFuture done) -> {
          if (done.isSuccess()) {
            ChannelBootstraps.whenReady(
                done.channel(), failed -> onHandshakeDone(attempt, done.channel(), failed));
          } else {
            retry(attempt, done.cause());
          }
        });
  }

  /**
   * Completes the attempt. A failed handshake is not retried, since the certificates would be
   * rejected again.
   */
  private static void onHandshakeDone(
      Attempt attempt, Channel channel, @Nullable Throwable failed) {
    if (failed == null) {
      attempt.connected().complete(channel.pipeline().get(Connection.class));
    } else {
      attempt.connected().completeExceptionally(notConnected(attempt, failed));
    }
  }

  private void retry(Attempt attempt, Throwable cause) {
    if (attempt.number() >= attempt.times().connectAttempts()) {
      attempt.connected().completeExceptionally(notConnected(attempt, cause));
    } else if (schedule(
            TimeUnit.MILLISECONDS.toNanos(FIRST_DELAY_MILLIS << (attempt.number() - 1)),
            () -> connect(attempt.next()))
        == null) {
      attempt.connected().completeExceptionally(closedFailure());
    }
  }

  static NegotiationFailure closedFailure() {
    return new NegotiationFailure(
        NegotiationFailure.Kind.CLOSED, "this node's transport is closed");
  }

  private static NegotiationFailure notConnected(Attempt last, Throwable cause) {
    return new NegotiationFailure(
        kindOf(cause, last.startedNanos()),
        "no connection to %s after %d attempts: %s"
            .formatted(last.peer(), last.number(), ChannelBootstraps.reason(cause)));
  }

  private static NegotiationFailure.Kind kindOf(Throwable cause, long startedNanos) {
    return isRefused(cause, startedNanos)
        ? NegotiationFailure.Kind.CONNECTION_REFUSED
        : NegotiationFailure.Kind.UNREACHABLE;
  }

  private static boolean isRefused(Throwable cause, long startedNanos) {
    return RefusedConnection.isCauseOf(cause, Duration.ofNanos(System.nanoTime() - startedNanos));
  }

  /**
   * Makes one attempt to connect to this address. Does not block. Returns {@code SILENT} if the
   * transport is closed in the meantime.
   */
  CompletionStage<StreamManager.Reachability> probe(InetSocketAddress peer, Duration timeout) {
    var found = new CompletableFuture<StreamManager.Reachability>();
    if (closed.getAsBoolean() || peer.isUnresolved()) {
      found.complete(StreamManager.Reachability.SILENT);
      return found.minimalCompletionStage();
    }
    long startedNanos = System.nanoTime();
    connectBare(peer, timeout)
        .addListener((ChannelFuture done) -> {
          if (done.isSuccess()) {
            var _ = done.channel().close();
            found.complete(StreamManager.Reachability.ACCEPTS);
          } else {
            found.complete(
                isRefused(done.cause(), startedNanos)
                    ? StreamManager.Reachability.REFUSES
                    : StreamManager.Reachability.SILENT);
          }
        });
    // The timeout is needed because the attempt never completes if the event loops stop in the
    // meantime.
    return found
        .completeOnTimeout(
            StreamManager.Reachability.SILENT, 2 * timeout.toMillis(), TimeUnit.MILLISECONDS)
        .minimalCompletionStage();
  }

  /**
   * Makes one attempt to open a socket without TLS or frames. Looks up the host on a virtual
   * thread. Fails with a {@link NegotiationFailure}.
   */
  CompletableFuture<RawSocket> openSocket(HostPort address, Duration timeout) {
    return resolve(address).thenCompose(peer -> openSocket(peer, timeout));
  }

  private CompletableFuture<RawSocket> openSocket(InetSocketAddress peer, Duration timeout) {
    if (closed.getAsBoolean()) {
      return CompletableFuture.failedFuture(closedFailure());
    }
    if (peer.isUnresolved()) {
      return CompletableFuture.failedFuture(
          new NegotiationFailure(NegotiationFailure.Kind.UNREACHABLE, "the host is not known"));
    }
    var opened = new CompletableFuture<RawSocket>();
    long startedNanos = System.nanoTime();
    connectBare(peer, timeout)
        .addListener((ChannelFuture done) -> {
          if (done.isSuccess()) {
            opened.complete(new RawSocket(done.channel()));
          } else {
            opened.completeExceptionally(
                new NegotiationFailure(
                    kindOf(done.cause(), startedNanos), ChannelBootstraps.reason(done.cause())));
          }
        });
    return opened;
  }

  private ChannelFuture connectBare(InetSocketAddress peer, Duration timeout) {
    return ChannelBootstraps.connecting(group, timeout)
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {}
            })
        .connect(peer);
  }

  /** Looks up the host on a virtual thread. The result is unresolved if the host is not known. */
  static CompletableFuture<InetSocketAddress> resolve(HostPort address) {
    return CompletableFuture.supplyAsync(
        () -> new InetSocketAddress(address.host(), address.port()),
        task -> Thread.ofVirtual().name("cusinart-lookup").start(task));
  }

  /** Returns whether a stage has failed because no process listens at a port. */
  static boolean isRefusal(Throwable failed) {
    return NegotiationFailure.causeOf(failed) instanceof NegotiationFailure known
        && known.kind() == NegotiationFailure.Kind.CONNECTION_REFUSED;
  }

  /**
   * Runs the task after a delay, unless {@code awaited} is complete by then. Runs it at once if the
   * event loops have ended.
   */
  void unlessComplete(Duration delay, CompletableFuture<?> awaited, Runnable task) {
    Runnable guarded =
        () -> {
          if (!awaited.isDone()) {
            task.run();
          }
        };
    Future<?> timer = schedule(delay.toNanos(), guarded);
    if (timer == null) {
      guarded.run();
    } else {
      var _ = awaited.whenComplete((_, _) -> timer.cancel(false));
    }
  }

  /** Schedules a task on an event loop; returns null if they have ended. */
  @Nullable Future<?> schedule(long nanos, Runnable task) {
    try {
      return group.next().schedule(task, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException gone) {
      return null;
    }
  }
}

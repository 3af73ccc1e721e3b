package io.cusinart.core.transport;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.transport.security.AccountGuard;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The listening socket of a node, which can be closed and bound again at the same port.
 * Thread-safe.
 */
final class ServerBinding {

  private static final int MAX_ATTEMPTS = 20;
  private static final long RETRY_DELAY_MILLIS = 50;

  private final EventLoopGroup group;
  private final Optional<AllowedAccounts> accounts;
  private final Pipelines pipelines;
  private volatile InetSocketAddress address;
  private volatile Channel bound;
  private volatile boolean ended;

  /**
   * Listens at this address. Blocks until the port is bound.
   *
   * @param port the port; 0 for a free one
   * @param accounts the accounts that may connect; empty if certificates decide that
   * @param pipelines initializes the pipeline of each accepted connection
   * @throws RuntimeFailure.Invalid if the address cannot be bound
   */
  ServerBinding(
      EventLoopGroup group,
      String host,
      int port,
      Optional<AllowedAccounts> accounts,
      Pipelines pipelines) {
    this.accounts = accounts;
    this.group = group;
    this.pipelines = pipelines;
    this.bound = bind(new InetSocketAddress(host, port));
    this.address = (InetSocketAddress) bound.localAddress();
  }

  private Channel bind(InetSocketAddress wanted) {
    var bootstrap =
        ChannelBootstraps.accepting(group)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    pipelines.initialize(channel, null);
                  }
                });
    accounts.ifPresent(each -> bootstrap.handler(new AccountGuard(each, ServerBinding::refusal)));
    ChannelFuture done = bootstrap.bind(wanted).awaitUninterruptibly();
    if (!done.isSuccess()) {
      throw new RuntimeFailure.Invalid(
          "cannot listen on %s:%d: %s; choose another cusinart.node.port, or 0 for a free one (--node-port; for `cusinart node`, --port)"
              .formatted(
                  wanted.getHostString(),
                  wanted.getPort(),
                  String.valueOf(done.cause().getMessage())));
    }
    return done.channel();
  }

  /** Refuses the stream that the first bytes of a connection ask for. */
  private static ByteBuf refusal(ByteBuf request, String reason) {
    return FrameEncoder.text(request.alloc(), FrameKind.REFUSE, reason);
  }

  InetSocketAddress address() {
    return address;
  }

  /**
   * Listens at the same port of another address instead. Blocks.
   *
   * @throws RuntimeFailure.Invalid if that cannot be bound; the old socket then stays open
   */
  void moveTo(String host) {
    Channel old = bound;
    bound = bind(new InetSocketAddress(host, address.getPort()));
    address = (InetSocketAddress) bound.localAddress();
    var _ = old.close();
    if (ended) {
      var _ = stop();
    }
  }

  /** Stops listening until {@link #rebind} is called. */
  ChannelFuture stop() {
    return bound.close();
  }

  /** Stops listening for good. */
  ChannelFuture end() {
    ended = true;
    return stop();
  }

  /** Listens again at the same address; fails {@code done} if that is impossible. Blocks. */
  void rebind(CompletableFuture<Void> done) {
    rebind(1, done);
  }

  /** Retries, since a closed socket keeps its port until its selector has run. */
  private void rebind(int attempt, CompletableFuture<Void> done) {
    try {
      bound = bind(address);
      if (ended) {
        var _ = stop();
      }
      done.complete(null);
    } catch (RuntimeException failed) { // nothing above handles exceptions
      if (attempt == MAX_ATTEMPTS || !schedule(() -> rebind(attempt + 1, done))) {
        done.completeExceptionally(failed);
      }
    }
  }

  /** Runs the task on a new thread after a delay; returns false if the event loops have ended. */
  private boolean schedule(Runnable task) {
    try {
      var _ =
          group.schedule(
              () -> Thread.startVirtualThread(task), RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (RejectedExecutionException gone) {
      return false;
    }
  }
}

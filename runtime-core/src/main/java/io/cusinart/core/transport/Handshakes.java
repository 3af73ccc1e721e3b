package io.cusinart.core.transport;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;

/**
 * Creates TLS handlers whose handshakes survive a burst of connections. Thread-safe.
 *
 * <p>The cryptography runs outside the event loops, so that open connections are still served. A
 * handshake that waits for it gets more time than a silent peer: if all of them timed out and were
 * repeated, none would ever complete (congestion collapse).
 */
final class Handshakes {

  /** The time for a handshake that may be queued, as a multiple of the usual timeout. */
  private static final int PATIENCE = 6;

  /** Its queue has at most one task for each connection, and those are limited. */
  private static final Executor THREADS = createThreads();

  /** A step of a handshake. Older handshakes go first, so that they end before new ones begin. */
  private record Step(long begunNanos, Channel channel, Runnable task)
      implements Runnable, Comparable<Step> {
    @Override
    public void run() {
      if (channel.isOpen()) {
        task.run();
      }
    }

    @Override
    public int compareTo(Step other) {
      return Long.signum(begunNanos - other.begunNanos);
    }
  }

  private Handshakes() {}

  private static Executor createThreads() {
    int count = Math.min(Runtime.getRuntime().availableProcessors(), 8);
    var threads =
        new ThreadPoolExecutor(
            count,
            count,
            1,
            TimeUnit.SECONDS,
            new PriorityBlockingQueue<>(),
            Thread.ofPlatform()
                .daemon()
                .inheritInheritableThreadLocals(false)
                .name("cusinart-handshake-", 1)
                .factory());
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /** Returns the time for a handshake with a node that may be overloaded. */
  static Duration patient(Duration timeout) {
    return timeout.multipliedBy(PATIENCE);
  }

  /** Returns the handler of the side that starts the handshake. */
  static SslHandler forClient(SSLEngine engine, Executor steps, Duration timeout) {
    var handler = new SslHandler(engine, steps);
    handler.setHandshakeTimeoutMillis(timeout.toMillis());
    return handler;
  }

  /** Returns the handler of the other side, which closes a peer that sends no hello in time. */
  static SslHandler forServer(SSLEngine engine, Executor steps, Channel channel, Duration timeout) {
    var greeted = new AtomicBoolean();
    var handler =
        new SslHandler(
            engine,
            task -> {
              greeted.set(true);
              steps.execute(task);
            });
    handler.setHandshakeTimeoutMillis(patient(timeout).toMillis());
    Runnable closeIfSilent =
        () -> {
          if (!greeted.get()) {
            ChannelBootstraps.closeSocket(channel);
          }
        };
    var timer =
        channel.eventLoop().schedule(closeIfSilent, timeout.toNanos(), TimeUnit.NANOSECONDS);
    handler.handshakeFuture().addListener(_ -> timer.cancel(false));
    return handler;
  }

  /** Returns the executor for the cryptography of a new handshake on this channel. */
  static Executor executorFor(Channel channel) {
    long begunNanos = System.nanoTime();
    return task -> THREADS.execute(new Step(begunNanos, channel, task));
  }
}

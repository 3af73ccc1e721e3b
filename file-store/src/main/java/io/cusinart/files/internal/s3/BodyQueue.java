package io.cusinart.files.internal.s3;

import io.cusinart.http.internal.ClientExchange;
import io.cusinart.http.internal.ExchangeState;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpVersion;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Passes the body of a request from the event loop to the request's thread, and stops the sender
 * while a window of it has not been taken. Created on the event loop; the methods are for the
 * request's thread.
 */
final class BodyQueue {

  private static final int MIN_WINDOW_BYTES = 16 << 10;
  private static final int MAX_WINDOW_BYTES = 512 << 10;

  /** The share of the budget in use up to which a body is read further ahead. */
  private static final double LIGHT_LOAD = 0.125;

  /** The memory of a part beside its bytes. */
  private static final int PART_BYTES = 64;

  private final ClientExchange exchange;
  private final Runnable onChange;
  private final Queue<byte[]> parts = new ConcurrentLinkedQueue<>();
  private volatile boolean complete;

  // Used on the event loop.
  private long queuedBytes;
  private boolean started;

  BodyQueue(ClientExchange exchange, Runnable onChange) {
    this.exchange = exchange;
    this.onChange = onChange;
    exchange
        .request()
        .handler(this::add)
        .endHandler(_ -> {
          complete = true;
          control();
          onChange.run();
        });
    control();
  }

  private void add(Buffer part) {
    exchange.countInput();
    if (part.length() > 0) {
      parts.add(part.getBytes(0, part.length()));
      queuedBytes += part.length() + PART_BYTES;
      control();
      onChange.run();
    }
  }

  private void control() {
    if (exchange.request().response().ended()) {
      return;
    }
    boolean light = started && exchange.port().load() < LIGHT_LOAD;
    boolean full = queuedBytes >= (light ? MAX_WINDOW_BYTES : MIN_WINDOW_BYTES);
    // Data that HTTP/2 has passed on reopens the stream's window.
    boolean held = !started && exchange.request().version() == HttpVersion.HTTP_2;
    boolean paused = !complete && (full || held);
    exchange.setState(started && !complete && !paused ? ExchangeState.WAITING : ExchangeState.BUSY);
    exchange.setPaused(paused);
  }

  /** Asks the client for the body. */
  void start(boolean sendContinue) {
    exchange.execute(() -> {
      started = true;
      if (sendContinue) {
        var _ = exchange.send(0, exchange.request().response()::writeContinue);
      }
      control();
    });
  }

  /** Returns whether there is a part, or the body has ended. */
  boolean isReady() {
    return complete || !parts.isEmpty();
  }

  /** Returns the next part; null if there is none now. */
  byte @Nullable [] poll() {
    byte[] part = parts.poll();
    if (part != null) {
      exchange.execute(() -> {
        queuedBytes -= part.length + PART_BYTES;
        var _ = exchange.lease().add(-part.length);
        control();
      });
    }
    return part;
  }
}

package io.cusinart.http.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The memory that a connection or a request holds in the node's budget, and the time for which it
 * has waited for its client. The node revokes the lease of a client that keeps others waiting.
 * Thread-safe.
 */
public final class BufferLease {

  private final ClientPort port;
  private final Runnable onRevoked;

  // Guarded by this. No other lock is acquired while it is held.
  private ExchangeState state;
  private long bytes;
  private long inactiveNanos;
  private long holdingNanos;
  private long lagNanos;
  private boolean progressed;
  private boolean closed;

  BufferLease(ClientPort port, ExchangeState state, Runnable onRevoked) {
    this.port = port;
    this.state = state;
    this.onRevoked = onRevoked;
  }

  /**
   * Counts memory that is already allocated, or releases memory if the difference is negative. Does
   * nothing once the lease is closed.
   *
   * @return false if the lease has grown beyond what the budget allows, or could not grow because
   *     it is closed
   */
  public boolean add(long difference) {
    long total = change(difference);
    if (difference < 0) {
      port.registry().onRelease();
    }
    return difference <= 0 || (total > 0 && port.registry().allows(port, total));
  }

  /** Reserves memory if the lease is open and the budget has room now. */
  public boolean tryAdd(long more) {
    return more <= 0 ? add(more) : port.registry().tryGrow(this, more);
  }

  /**
   * Reserves memory for a transfer as soon as that leaves room for short requests. The result is
   * false if the time runs out, too many others are waiting, or the lease is closed.
   */
  public CompletableFuture<Boolean> acquire(long more, Duration timeout) {
    return port.registry().acquire(this, more, timeout);
  }

  /** Returns the new size, which is 0 once the lease is closed. */
  synchronized long change(long difference) {
    if (closed) {
      return 0;
    } else if (difference >= 0) {
      port.account().reserve(difference);
    } else {
      port.account().release(-difference);
    }
    bytes += difference;
    if (bytes == 0) {
      holdingNanos = 0;
    }
    return bytes;
  }

  ClientPort port() {
    return port;
  }

  synchronized ClientActivity activity() {
    return new ClientActivity(
        closed ? ExchangeState.BUSY : state, bytes, inactiveNanos, holdingNanos, lagNanos);
  }

  synchronized void setState(ExchangeState next) {
    if (state != next) {
      state = next;
      onProgress();
    }
  }

  /** Notes that the client has sent or received something. */
  synchronized void onProgress() {
    inactiveNanos = 0;
    progressed = true;
  }

  /** Notes that the client has sent or received a whole buffer. */
  synchronized void onBufferTransferred() {
    onProgress();
    holdingNanos = 0;
  }

  /**
   * Advances the lease's time. It is counted in ticks of the event loop, so that a pause of the
   * node is not attributed to its clients.
   */
  synchronized ClientActivity tick(long nanos) {
    if (state != ExchangeState.BUSY) {
      inactiveNanos += progressed ? 0 : nanos;
      holdingNanos += bytes == 0 ? 0 : nanos;
    }
    progressed = false;
    return activity();
  }

  /** Compares the bytes that a request has transferred in a tick with those of a fast client. */
  synchronized void measureLag(long nanos, long transferredBytes) {
    long waited = state == ExchangeState.WAITING ? nanos : 0;
    long earned = TimeUnit.SECONDS.toNanos(transferredBytes) / ClientActivity.FAST_RATE;
    lagNanos = bytes == 0 ? 0 : Math.max(0, lagNanos + waited - earned);
  }

  /** Returns whether the client is gone or was disconnected, so that nothing counts any more. */
  public synchronized boolean isClosed() {
    return closed;
  }

  /** Releases all memory, and disconnects the client. */
  void revoke() {
    if (close()) {
      onRevoked.run();
    }
  }

  /** Releases all memory. Returns false if the lease was closed before. */
  boolean close() {
    synchronized (this) {
      if (closed) {
        return false;
      }
      change(-bytes);
      closed = true;
    }
    port.registry().onRelease();
    return true;
  }
}

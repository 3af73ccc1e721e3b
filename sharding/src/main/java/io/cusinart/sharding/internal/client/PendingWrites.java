package io.cusinart.sharding.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Counts the writes that a client has accepted, so that closing can wait for them. Thread-safe. */
public final class PendingWrites {

  /** The time to wait when the node closes, which gives each of its services 5 s. */
  public static final Duration NODE_CLOSE_TIMEOUT = Duration.ofSeconds(4);

  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();

  // Guarded by this object.
  private boolean closed;
  private int open;
  private int failedSinceClose;
  private boolean reported;

  /** Creates the counter of an open client. */
  public PendingWrites() {}

  /** Adds a write, or returns false if the client is closed. */
  public synchronized boolean tryBegin() {
    if (!closed) {
      open++;
    }
    return !closed;
  }

  /** Ends a write. This must precede its callbacks, since they may close the client. */
  public synchronized void end(boolean succeeded) {
    open--;
    if (closed && !succeeded) {
      failedSinceClose++;
    }
    signalIfDrained();
  }

  private synchronized void signalIfDrained() {
    if (closed && open == 0) {
      drained.complete(true);
    }
  }

  /**
   * Refuses further writes and waits for the open ones. Blocks, also on an interrupted thread.
   *
   * @return how many of them have failed or are still open; 0 if another call has returned that
   */
  public int close(Duration timeout) {
    synchronized (this) {
      closed = true;
      signalIfDrained();
    }
    var _ = drained.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS).join();
    synchronized (this) {
      int failed = reported ? 0 : failedSinceClose + open;
      reported = true;
      return failed;
    }
  }
}

package io.cusinart.core.node;

import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node that a fatal error, usually an {@link OutOfMemoryError}, has left unable to work.
 * Thread-safe.
 *
 * <p>A full heap throws in whichever thread allocates next. If that is one of Pekko's, the actor
 * system starts a shutdown that may never finish, or an actor stops processing messages. The
 * watchdog therefore has a platform thread of its own.
 */
final class NodeWatchdog implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(NodeWatchdog.class);
  private static final long INTERVAL_NANOS = Duration.ofMillis(500).toNanos();
  private static final long STALL_NANOS = Duration.ofSeconds(15).toNanos();

  /** A stall must also last this many checks, so that one long garbage collection is no failure. */
  private static final int STALL_CHECKS = 6;

  /** Number of checks for which a full heap counts as the cause of a failure. */
  private static final int CHECKS_AFTER_FULL_HEAP = 240;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private static final int CANARY_BYTES = 64 * 1_024;
  private static final int RESERVE_BYTES = 2_000_000;

  private final String node;
  private final AtomicBoolean answered = new AtomicBoolean();

  /** Released on failure, so that the node can log and stop although the heap stays full. */
  private final AtomicReference<byte @Nullable []> reserve =
      new AtomicReference<>(new byte[RESERVE_BYTES]);

  private volatile @Nullable String failure;
  private volatile @Nullable OutOfMemoryError serviceError;
  private volatile int remainingChecks;
  private volatile @Nullable Thread thread;
  private volatile boolean closed;

  /** The JVM clears all soft references before it throws an {@link OutOfMemoryError}. */
  private volatile SoftReference<byte[]> canary = new SoftReference<>(new byte[CANARY_BYTES]);

  /** Guarded by this. */
  private boolean logged;

  // Confined to the watchdog's thread.
  private int stalledChecks;
  private long responsiveNanos = System.nanoTime();

  NodeWatchdog(String node) {
    this.node = node;
  }

  /**
   * Starts to watch the node.
   *
   * @param stop stops the node for good; called again if it throws
   * @param daemon false if the watchdog's thread keeps the JVM alive while the node is open
   */
  void start(Supplier<Incarnation> current, Runnable stop, boolean daemon) {
    thread =
        Thread.ofPlatform()
            .daemon(daemon)
            .name("cusinart-watchdog")
            .start(() -> run(current, stop));
  }

  private void run(Supplier<Incarnation> current, Runnable stop) {
    while (!closed) {
      try {
        LockSupport.parkNanos(INTERVAL_NANOS);
        if (closed) {
          return;
        }
        if (failure == null) {
          check(current.get());
        }
        if (failure != null) {
          reserve.set(null);
          logFailure();
          stop.run();
          return;
        }
      } catch (RuntimeException | Error _) {
        // Nothing can be logged while the heap is full. The next check tries again.
      }
    }
  }

  /** The first two tests allocate nothing, so they also work while the heap is full. */
  private void check(Incarnation current) {
    if (serviceError != null) {
      reserve.set(null);
      failure = "a service has failed";
    } else if (isStalled()) {
      reserve.set(null);
      failure = "its actors no longer respond";
    } else if (current.hasCrashed()) {
      failure = "its actor system has failed";
    } else if (!checkHeap() || current.hasEnded() || pingActors(current)) {
      stalledChecks = 0;
      responsiveNanos = System.nanoTime();
    }
  }

  private boolean isStalled() {
    return ++stalledChecks > STALL_CHECKS && System.nanoTime() - responsiveNanos > STALL_NANOS;
  }

  /** Returns whether the heap was full recently. */
  private boolean checkHeap() {
    int remaining = remainingChecks;
    if (canary.get() != null) {
      remainingChecks = Math.max(0, remaining - 1);
      return remaining > 0;
    }
    if (remaining == 0) {
      LOG.warn(
          "The heap of node [{}] was full ([{}] MiB), which may cause an OutOfMemoryError; raise the heap with `up --heap` or -Xmx, or use less memory",
          node,
          heapMebibytes());
    }
    remainingChecks = CHECKS_AFTER_FULL_HEAP;
    canary = new SoftReference<>(new byte[CANARY_BYTES]);
    return true;
  }

  /**
   * Sends another ping, since one may get lost, and returns whether an earlier one was answered.
   */
  private boolean pingActors(Incarnation current) {
    current.ping(() -> answered.set(true));
    return answered.getAndSet(false);
  }

  /** Records that an action of a service was aborted halfway. Allocates nothing. */
  void onServiceError(OutOfMemoryError error) {
    serviceError = error;
  }

  /** Logs the failure of an actor system that has terminated before the next check. */
  void onCrashed() {
    failure = "its actor system has failed";
    logFailure();
  }

  private synchronized void logFailure() {
    if (!logged) {
      LOG.error("Node [{}] stops: [{}]", node, failure().orElseThrow(), serviceError);
      logged = true;
    }
  }

  /** Returns the reason why the node has to be restarted; empty while it is intact. */
  Optional<String> failure() {
    return Optional.ofNullable(failure).map(this::withCause);
  }

  private String withCause(String what) {
    return serviceError != null || remainingChecks > 0 || canary.get() == null
        ? String.format(
            Locale.ROOT,
            "%s after an OutOfMemoryError with a heap of %d MiB; raise the heap with `up --heap` or -Xmx, or use less memory, and restart it",
            what,
            heapMebibytes())
        : what + "; see the preceding errors in its log, and restart it";
  }

  private static long heapMebibytes() {
    return Runtime.getRuntime().maxMemory() >> 20;
  }

  /** Stops the watchdog's thread and waits for it, unless that thread is the caller. */
  @Override
  public void close() {
    closed = true;
    Thread watching = thread;
    if (watching == null || watching.equals(Thread.currentThread())) {
      return;
    }
    LockSupport.unpark(watching);
    try {
      var _ = watching.join(CLOSE_TIMEOUT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.cusinart.childjvms.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs the writes of a holder one at a time on another thread, so that a disk that hangs does not
 * keep the worker from answering, and probes that disk. Not thread-safe.
 */
final class HolderDisk {

  /** The time after which a write that has not returned stops the renewal of leases. */
  private static final Duration STALL = Duration.ofSeconds(2);

  private final Path directory;
  private final Duration timeout;
  private final Executor threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("cusinart-restarts-disk").factory());

  private CompletableFuture<?> latest = CompletableFuture.completedFuture(true);
  private long latestNanos;
  private volatile boolean failing;

  /**
   * Creates no thread yet.
   *
   * @param timeout the time after the start of a write from which no caller waits for it
   */
  HolderDisk(Path directory, Duration timeout) {
    this.directory = directory;
    this.timeout = timeout;
  }

  /** Begins to check that the disk takes writes. Does not block. */
  void probe() {
    if (latest.isDone()) {
      begin(this::check);
    }
  }

  private void check() {
    try {
      DriverDisk.requireWritable(directory);
      failing = false;
    } catch (IOException _) {
      failing = true;
    }
  }

  /** Tests if the last probe has succeeded, and no write hangs. Does not block. */
  boolean isWritable() {
    return !failing && (latest.isDone() || System.nanoTime() - latestNanos < STALL.toNanos());
  }

  /**
   * Runs a write. One that has timed out may still take effect, as after a crash, but never after a
   * later write.
   *
   * @throws UncheckedIOException if it fails, or if this or an earlier write times out
   */
  void write(Runnable write) {
    await(latest.handle((_, _) -> true));
    begin(write);
    await(latest.copy());
  }

  private void begin(Runnable write) {
    latestNanos = System.nanoTime();
    latest = CompletableFuture.runAsync(write, threads);
  }

  private void await(CompletableFuture<?> write) {
    long leftNanos = latestNanos + timeout.toNanos() - System.nanoTime();
    try {
      var _ = write.orTimeout(leftNanos, TimeUnit.NANOSECONDS).join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof TimeoutException) {
        String reason =
            "a write to %s has not returned within %s s; check its disk"
                .formatted(directory, timeout.toSeconds());
        throw new UncheckedIOException(reason, new IOException(reason));
      }
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }
}

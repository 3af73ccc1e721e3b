package io.cusinart.sharding.internal.files;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the queue of a {@link FileTable} in the background, and watches the free space.
 * Thread-safe; only {@link #onAppended} may block.
 */
final class BackgroundWriter {

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundWriter.class);

  /** Smaller amounts wait for the next tick, so that small appends share a system call. */
  private static final int EAGER_BYTES = 512 * 1_024;

  private final FileTable table;
  private final FileIo io;
  private final long maxQueuedBytes;
  private final Runnable freeSpace;
  private final AtomicBoolean running = new AtomicBoolean();
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private volatile long freeBytes;
  private volatile Optional<String> problem = Optional.empty();

  /**
   * Creates the writer. Blocks.
   *
   * @param freeSpace unlinks what it can, after a write has failed
   */
  BackgroundWriter(FileTable table, FileIo io, long maxQueuedBytes, Runnable freeSpace) {
    this.table = table;
    this.io = io;
    this.maxQueuedBytes = maxQueuedBytes;
    this.freeSpace = freeSpace;
    this.freeBytes = io.disk().freeBytes();
  }

  long freeBytes() {
    return freeBytes;
  }

  /** Returns why the latest write has failed. */
  Optional<String> problem() {
    return problem;
  }

  /** Returns whether more than this multiple of the limit is queued. */
  boolean exceeds(int factor) {
    return table.queuedBytes() > factor * maxQueuedBytes;
  }

  /** Writes on the caller's thread if nothing else slows it down, as when a log is replayed. */
  void onAppended() {
    if (problem.isPresent()) {
      return;
    }
    if (exceeds(3)) {
      write();
    } else if (table.queuedBytes() >= EAGER_BYTES) {
      start();
    }
  }

  void start() {
    if (!running.get() && running.compareAndSet(false, true)) {
      var _ =
          io.submit(() -> {
            try {
              do {
                write();
              } while (problem.isEmpty() && table.queuedBytes() >= EAGER_BYTES);
            } finally {
              running.set(false);
            }
            return true;
          });
    }
  }

  private void write() {
    try {
      io.writeQueued();
      if (problem.isPresent()) {
        problem = Optional.empty();
        LOG.info("The files in [{}] are written again", io.disk());
      }
    } catch (ClosedChannelException _) {
      problem = Optional.of("the replica has stopped");
    } catch (IOException failed) {
      String reason = io.disk().reasonOf(failed);
      if (problem.isEmpty()) {
        LOG.error("The files in [{}] cannot be written: {}", io.disk(), reason);
      }
      problem = Optional.of(reason);
      freeSpace.run();
    }
    freeBytes = io.disk().freeBytes();
    release();
  }

  /** Runs an action as soon as the queue is within its limit, after those that wait already. */
  void afterBacklog(Runnable then) {
    synchronized (waiting) {
      waiting.add(then);
      release();
    }
  }

  private void release() {
    synchronized (waiting) {
      // Replies must go on while the disk is full, or retention could never free it.
      while (!waiting.isEmpty() && (!exceeds(1) || problem.isPresent())) {
        waiting.remove().run();
      }
    }
  }
}

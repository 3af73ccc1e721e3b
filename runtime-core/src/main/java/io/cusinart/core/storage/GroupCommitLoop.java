package io.cusinart.core.storage;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of a journal's writer. It uses group commit: what arrives while the disk is busy is
 * written together in the next round. Thread-safe; only closing blocks.
 *
 * <p>After a failed write or fsync, nothing more is written: a repeated fsync would report success
 * even if the bytes were lost (Rebello et al., "Can Applications Recover from fsync Failures?", ATC
 * 2020).
 */
public final class GroupCommitLoop implements AutoCloseable {

  /**
   * After this time without arrivals, a writer seals its last frame with an empty one: if the disk
   * later damages the last frame, the damage cannot be mistaken for the effect of a crash.
   */
  public static final Duration SEALING_DELAY = Duration.ofSeconds(60);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(GroupCommitLoop.class);

  /** The format and the queue of a journal. Called only on the thread of the loop. */
  public interface Writer {

    /** Tests if something has arrived. Called with the lock. */
    boolean hasArrivals();

    /** Moves the arrivals to the batch. Called with the lock. */
    void takeArrivals();

    /** Returns the time after which a round starts without arrivals; empty if none is needed. */
    Optional<Duration> idleTimeout();

    /**
     * Writes and syncs the batch.
     *
     * @param seal true in the last round, and in one without arrivals
     */
    void write(boolean seal) throws IOException;

    /** Called once, when {@link #write} has thrown and will not be called again. */
    void onFailure(Throwable cause);

    /** Answers the requests that are left at the end of a round, also after a failure. */
    void finishRound();

    /** Releases the disk after the last round. */
    void release();
  }

  private final Writer writer;
  private final Thread thread;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private boolean closed;

  // Used only on the thread of the loop.
  private boolean idle;
  private boolean failed;

  /** Creates a loop whose thread has this name and is not started. */
  public GroupCommitLoop(String name, Writer writer) {
    this.writer = writer;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  /** Starts the thread. */
  public void start() {
    thread.start();
  }

  /**
   * Acquires the lock that guards the arrivals.
   *
   * @return false if the loop is closed, so that a further arrival would never be taken
   */
  public boolean lock() {
    lock.lock();
    return !closed;
  }

  /** Releases the lock, and wakes the loop if it waits. */
  public void unlock() {
    changed.signal();
    lock.unlock();
  }

  private void run() {
    try {
      while (runRound()) {
        // Continues with what has arrived in the meantime.
      }
    } finally {
      writer.release();
    }
  }

  /** Waits for arrivals and writes them. Returns false after the last round. */
  boolean runRound() {
    boolean open = awaitWork();
    if (!failed) {
      try {
        writer.write(!open || idle);
      } catch (IOException | RuntimeException | Error broken) {
        failed = true;
        writer.onFailure(broken);
        reportIfFatal(broken);
      }
    }
    writer.finishRound();
    return open;
  }

  private boolean awaitWork() {
    Optional<Duration> timeout = failed ? Optional.empty() : writer.idleTimeout();
    long leftNanos = timeout.map(Duration::toNanos).orElse(Long.MAX_VALUE);
    lock.lock();
    try {
      try {
        while (!writer.hasArrivals() && !closed && leftNanos > 0) {
          if (timeout.isEmpty()) {
            changed.await();
          } else {
            leftNanos = changed.awaitNanos(leftNanos);
          }
        }
      } catch (InterruptedException _) {
        closed = true;
      }
      idle = !writer.hasArrivals();
      writer.takeArrivals();
      return !closed;
    } finally {
      lock.unlock();
    }
  }

  /** Lets the process react to an exhausted heap, while this thread still answers its requests. */
  void reportIfFatal(Throwable thrown) {
    if (thrown instanceof OutOfMemoryError) {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
    }
  }

  /** Makes the next round the last one. Does not block. */
  public void stop() {
    lock.lock();
    try {
      closed = true;
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Writes what has arrived and releases the disk. Blocks for at most 10 s. */
  @Override
  public void close() {
    stop();
    try {
      if (!thread.join(CLOSE_TIMEOUT)) {
        LOG.warn(
            "The disk has not responded for [{}]; the node stops without waiting for it",
            CLOSE_TIMEOUT);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

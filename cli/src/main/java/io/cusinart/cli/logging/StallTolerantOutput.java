package io.cusinart.cli.logging;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the threads of a node running while the disk or the reader of its output hangs.
 * Thread-safe; a write allocates nothing, so that an {@link OutOfMemoryError} can be reported.
 *
 * <p>A separate thread writes to the target. Callers normally wait for it, so that a crash loses no
 * line, except in a flood of output, which that would slow down. While the target hangs, bytes are
 * buffered, and dropped when the buffer stays full.
 */
public final class StallTolerantOutput extends OutputStream {

  static final int BUFFER_BYTES = 256 << 10;

  /** Small writes let a slow target show that it makes progress. */
  private static final int MAX_WRITE_BYTES = 8 << 10;

  /** Well below Raft's election timeout, since replicas log too. */
  private static final Duration BUFFER_AFTER = Duration.ofMillis(500);

  private static final Duration DROP_AFTER = Duration.ofSeconds(3);

  private static final int MAX_AWAITED_WRITES_PER_SECOND = 500;

  /** In a flood, bytes gather for this long, so that many lines share a write to the target. */
  private static final Duration GATHER_TIME = Duration.ofMillis(1);

  private final PrintStream target;
  private final long bufferAfterNanos;
  private final long dropAfterNanos;
  private final byte[] ring = new byte[BUFFER_BYTES];

  // Guarded by this object.
  private long accepted;
  private long written;
  private long dropped;
  private long progressNanos;
  private long second;
  private int writesInSecond;
  private boolean stopped;

  private StallTolerantOutput(PrintStream target, Duration bufferAfter, Duration dropAfter) {
    this.target = target;
    this.bufferAfterNanos = bufferAfter.toNanos();
    this.dropAfterNanos = dropAfter.toNanos();
  }

  /** Replaces standard output and error of this JVM. */
  public static void install() {
    System.setOut(wrap(System.out));
    System.setErr(wrap(System.err));
  }

  private static PrintStream wrap(PrintStream target) {
    StallTolerantOutput output =
        start(
            target,
            BUFFER_AFTER,
            DROP_AFTER,
            Thread.ofPlatform().daemon().name("cusinart-output")::start);
    Runtime.getRuntime().addShutdownHook(new Thread(output::drain, "drain-output"));
    return new PrintStream(output, false, target.charset());
  }

  /** Starts to copy to a target, until {@link #stop}. */
  static StallTolerantOutput start(
      PrintStream target, Duration bufferAfter, Duration dropAfter, Executor thread) {
    var output = new StallTolerantOutput(target, bufferAfter, dropAfter);
    thread.execute(output::copy);
    return output;
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    for (int done = 0; done < length; ) {
      int at = (int) (accepted % BUFFER_BYTES);
      int room = BUFFER_BYTES - (int) (accepted - written);
      if (room == 0 && !awaitWritten(written + 1, dropAfterNanos)) {
        dropped += length - done;
        return;
      }
      if (accepted == written) {
        progressNanos = System.nanoTime();
      }
      int count = Math.min(length - done, Math.min(room, BUFFER_BYTES - at));
      System.arraycopy(bytes, offset + done, ring, at, count);
      accepted += count;
      done += count;
      if (accepted - written == count) {
        notifyAll();
      }
    }
    if (countWrite() <= MAX_AWAITED_WRITES_PER_SECOND) {
      boolean _ = awaitWritten(accepted, bufferAfterNanos);
    }
  }

  /** Returns the number of writes in the current second. */
  private int countWrite() {
    long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
    writesInSecond = now == second ? writesInSecond + 1 : 1;
    second = now;
    return writesInSecond;
  }

  /** Waits for the buffered bytes, as long as the target makes progress. */
  synchronized void drain() {
    boolean _ = awaitWritten(accepted, dropAfterNanos);
  }

  /** Returns false if the target has made no progress for this time. Keeps an interrupt. */
  private synchronized boolean awaitWritten(long position, long stallNanos) {
    boolean interrupted = Thread.interrupted();
    long leftNanos;
    while (written < position && (leftNanos = progressNanos + stallNanos - System.nanoTime()) > 0) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return written >= position;
  }

  /** Ends the thread once the buffer is empty. An interrupt does not, since a task may send one. */
  synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  private void copy() {
    for (int at = 0, buffered; (buffered = awaitBytes()) > 0; ) {
      int count = Math.min(buffered, Math.min(MAX_WRITE_BYTES, BUFFER_BYTES - at));
      try {
        target.write(ring, at, count);
        target.flush();
      } catch (OutOfMemoryError _) {
        // These bytes are lost, but later ones must still be written.
      }
      at = (at + count) % BUFFER_BYTES;
      long lost = markWritten(count);
      if (lost > 0) {
        reportDropped(lost);
      }
    }
  }

  private void reportDropped(long bytes) {
    try {
      target.printf(
          "%n%s bytes of output were dropped, because its disk or its reader did not respond%n",
          bytes);
    } catch (OutOfMemoryError _) {
      // The output matters more than this note.
    }
  }

  /** Returns the number of buffered bytes, which is 0 only after {@link #stop}. */
  private synchronized int awaitBytes() {
    while (accepted == written && !stopped) {
      pause(0);
    }
    if (writesInSecond > MAX_AWAITED_WRITES_PER_SECOND && accepted - written < MAX_WRITE_BYTES) {
      pause(GATHER_TIME.toMillis());
    }
    return (int) (accepted - written);
  }

  /** Waits for a notification, and for at most this time unless it is 0. */
  @SuppressWarnings("WaitNotInLoop") // The caller loops, or may continue early.
  private synchronized void pause(long millis) {
    try {
      wait(millis);
    } catch (InterruptedException | OutOfMemoryError _) {
      // With a full heap, an interrupt arrives as an OutOfMemoryError.
    }
  }

  /** Returns the number of dropped bytes to report, once the buffer is empty. */
  private synchronized long markWritten(int count) {
    written += count;
    progressNanos = System.nanoTime();
    notifyAll();
    long lost = written == accepted ? dropped : 0;
    dropped -= lost;
    return lost;
  }
}

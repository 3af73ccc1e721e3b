package io.cusinart.core.transport;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of one stream. Decides which thread writes them: one at a time, either a
 * sender or the stream's event loop. Thread-safe.
 *
 * @param <S> the type of the messages
 */
final class Outbox<S> {

  /**
   * If a message follows another within this time, the event loop writes it, so that several can be
   * batched.
   */
  private static final long GATHER_NANOS = 50_000;

  private final TransportStream stream;
  private final SendQueue<S> queue;
  private final BooleanSupplier quiet;
  private final Queue<Runnable> afterWriting = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  /**
   * Set while a thread has the right to write. That is a sender, or the event loop from the time
   * when its task is scheduled.
   */
  private final AtomicBoolean writing = new AtomicBoolean();

  /** Set while a timer is pending that writes the lingering messages. */
  private final AtomicBoolean lingering = new AtomicBoolean();

  // The following fields are used only by the thread that has set `writing`.
  private final MessageFramer<S> framer;
  private long writtenNanos = System.nanoTime() - GATHER_NANOS;

  /**
   * Creates an outbox that sends the messages of this queue.
   *
   * @param quiet returns whether no other messages are expected soon, so that a sender should write
   */
  Outbox(
      TransportStream stream, SendQueue<S> queue, MessageFramer<S> framer, BooleanSupplier quiet) {
    this.stream = stream;
    this.queue = queue;
    this.framer = framer;
    this.quiet = quiet;
  }

  /**
   * Queues a message and returns true, or returns false if the outbox is closed or full.
   *
   * @param lingerNanos how long the message may wait for others, if any are expected
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the message exceeds the maximum size
   */
  boolean offer(S message, long correlation, long lingerNanos) {
    if (closed || !queue.offer(message, correlation)) {
      return false;
    }
    if (lingerNanos > 0 && !quiet.getAsBoolean()) {
      writeAfter(lingerNanos);
    } else {
      writeQueued();
    }
    return true;
  }

  /** Queues a message like {@link #offer(Object, long, long)}, also if the outbox is full. */
  boolean offer(QueuedMessage.ReplyFailure<S> failure) {
    if (closed || !queue.offer(failure)) {
      return false;
    }
    writeQueued();
    return true;
  }

  private void writeQueued() {
    if (writing.compareAndSet(false, true)) {
      if (System.nanoTime() - writtenNanos > GATHER_NANOS && quiet.getAsBoolean()) {
        writeNow();
      } else {
        writeOnEventLoop();
      }
    }
  }

  private void writeAfter(long nanos) {
    if (lingering.compareAndSet(false, true)
        && stream.schedule(Duration.ofNanos(nanos), this::writeLingering) == null) {
      scheduleWrite();
    }
  }

  private void writeLingering() {
    lingering.set(false);
    if (!queue.isEmpty() && writing.compareAndSet(false, true)) {
      drain();
    }
  }

  /** Returns whether a message of this size would be accepted now. */
  boolean accepts(int weight) {
    return !closed && queue.accepts(weight);
  }

  /** Returns the estimated size of the waiting messages in bytes. */
  long queuedBytes() {
    return queue.bytes();
  }

  /**
   * Runs a task on the event loop after all messages that were accepted earlier have been written.
   * If the peer reads too slowly, runs it without waiting for them. The task never runs if the
   * event loop has ended.
   */
  void afterWriting(Runnable then) {
    afterWriting.add(then);
    scheduleWrite();
  }

  /** Makes the event loop write, unless a thread is already writing. */
  void scheduleWrite() {
    if (writing.compareAndSet(false, true)) {
      writeOnEventLoop();
    }
  }

  private void writeOnEventLoop() {
    if (!stream.execute(this::drain)) {
      // The event loops have ended, so nothing can be written.
      closed = true;
      framer.discard();
    }
  }

  /**
   * Rejects further messages and drops the waiting ones. If a thread is writing, that thread drops
   * them.
   */
  void close() {
    closed = true;
    if (writing.compareAndSet(false, true)) {
      stopWriting();
    }
  }

  /**
   * Writes the waiting small messages as one frame on the sender's thread, or passes the frame to
   * the event loop if that has other bytes to write.
   */
  private void writeNow() {
    ByteBuf frame;
    try {
      frame = framer.hasLarge() || closed ? null : framer.nextBatch();
    } catch (RuntimeException | Error broken) {
      failStream(broken);
      stopWriting();
      throw broken;
    }
    if (frame == null || stream.writeNow(frame)) {
      stopWriting();
    } else if (!stream.execute(() -> writeAll(frame))) {
      frame.release();
      writeOnEventLoop();
    }
  }

  /**
   * Closes the connection after messages were lost, for example because memory ran out. This
   * ensures that no later message arrives without them, and that both nodes notice the loss.
   */
  void failStream(Throwable broken) {
    closed = true;
    stream.fail(broken);
  }

  private void writeAll(ByteBuf first) {
    stream.write(first);
    drain();
  }

  /** Writes until no message is left or the peer reads too slowly. Runs on the event loop. */
  private void drain() {
    // The task is removed from its queue before messages are written, so that all messages accepted
    // before the task was added are written first.
    Runnable then = afterWriting.poll();
    try {
      boolean more = true;
      while (more && !closed && stream.writable()) {
        boolean small = write(framer.nextBatch());
        boolean part = write(framer.nextPart());
        more = small || part;
      }
      stream.flush();
    } catch (RuntimeException | Error broken) {
      failStream(broken);
      throw broken;
    } finally {
      stopWriting();
      if (then != null) {
        then.run();
      }
    }
  }

  private boolean write(@Nullable ByteBuf frame) {
    if (frame != null) {
      stream.write(frame);
    }
    return frame != null;
  }

  /** Releases {@code writing}, and schedules another run for messages that were added meanwhile. */
  private void stopWriting() {
    if (closed) {
      framer.discard();
    }
    boolean more = framer.hasLarge();
    writtenNanos = System.nanoTime();
    writing.set(false);
    // Continues in a new task, so that other channels of this event loop are served in between.
    boolean waits = (more || !queue.isEmpty()) && (closed || stream.writable());
    if (waits || !afterWriting.isEmpty()) {
      scheduleWrite();
    }
  }
}

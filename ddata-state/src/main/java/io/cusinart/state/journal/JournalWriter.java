package io.cusinart.state.journal;

import io.cusinart.core.storage.DiskFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes values to a journal on its own thread with group commit: values that arrive while the disk
 * is busy are written together. Thread-safe; only closing blocks.
 *
 * <p>Only the latest value of each name is kept for writing, as it includes the earlier ones. The
 * queue is therefore limited by the number of names, but the number of callbacks must be limited by
 * the callers. If the disk is full, the callers receive an error, and the writer tries again with
 * the next value. After a failed write or fsync, nothing more is stored: a repeated fsync would
 * report success even if the bytes were lost (Rebello et al., "Can Applications Recover from fsync
 * Failures?", ATC 2020).
 */
final class JournalWriter<T> implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(JournalWriter.class);

  /**
   * After this time without a value, an empty frame is written to seal the last one: if the disk
   * later damages the last frame, the damage cannot be mistaken for the effect of a crash.
   */
  private static final long SEALING_SECONDS = 60;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private static final String CLOSED = "the node is shutting down";

  /** The latest value of a name, with the callbacks of those who wait for it. */
  private static final class PendingValue<T> {
    private final String name;
    private T value;
    private final List<Consumer<Optional<String>>> callbacks = new ArrayList<>();

    PendingValue(String name, T value) {
      this.name = name;
      this.value = value;
    }

    void complete(Optional<String> refusal) {
      callbacks.forEach(each -> each.accept(refusal));
    }
  }

  private final Journal<T> journal;
  private final JournalMetrics metrics;
  private final Consumer<IOException> failed;
  private final Thread thread;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private Map<String, PendingValue<T>> waiting = new LinkedHashMap<>();
  private Optional<String> refusal = Optional.empty();

  /** The batch that is being written. Only for the writing thread. */
  private final Queue<PendingValue<T>> batch = new ArrayDeque<>();

  private boolean full;
  private boolean sealed;

  private JournalWriter(Journal<T> journal, Consumer<IOException> failed, JournalMetrics metrics) {
    this.metrics = metrics;
    this.journal = journal;
    this.failed = failed;
    this.thread = Thread.ofPlatform().name("cusinart-journal").daemon().unstarted(this::run);
  }

  /**
   * Starts a writer. It closes the journal when it stops.
   *
   * @param failed called once if the disk fails and nothing more can be stored
   */
  static <T> JournalWriter<T> start(Journal<T> journal, Consumer<IOException> failed) {
    return start(journal, failed, new JournalMetrics());
  }

  static <T> JournalWriter<T> start(
      Journal<T> journal, Consumer<IOException> failed, JournalMetrics metrics) {
    metrics.recordSize(journal.sizeBytes());
    var writer = new JournalWriter<>(journal, failed, metrics);
    writer.thread.start();
    return writer;
  }

  /** Stores a value without confirmation. */
  void store(String name, T value) {
    lock.lock();
    try {
      if (refusal.isEmpty()) {
        pendingValue(name, value);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Stores a value.
   *
   * @param callback receives the reason for a failure, or empty once the value is on the disk;
   *     called on any thread
   */
  void store(String name, T value, Consumer<Optional<String>> callback) {
    Optional<String> refused;
    lock.lock();
    try {
      refused = refusal;
      if (refused.isEmpty()) {
        pendingValue(name, value).callbacks.add(callback);
        return;
      }
    } finally {
      lock.unlock();
    }
    callback.accept(refused);
  }

  private PendingValue<T> pendingValue(String name, T value) {
    PendingValue<T> pending = waiting.computeIfAbsent(name, _ -> new PendingValue<>(name, value));
    pending.value = value;
    changed.signal();
    return pending;
  }

  private void run() {
    try {
      while (awaitBatch()) {
        writeBatch();
      }
      seal();
    } catch (IOException broken) {
      fail(broken);
    } catch (RuntimeException | Error broken) {
      fail(new IOException(broken));
      if (broken instanceof OutOfMemoryError fatal) {
        throw fatal; // The process must exit rather than run on without storing anything.
      }
    } finally {
      journal.close();
    }
  }

  /**
   * Waits for values, or for the time to seal the last frame. Returns false when the writer is
   * closed.
   */
  private boolean awaitBatch() {
    lock.lock();
    try {
      long left = TimeUnit.SECONDS.toNanos(SEALING_SECONDS);
      while (waiting.isEmpty() && refusal.isEmpty() && left > 0) {
        if (sealed) {
          changed.await();
        } else {
          left = changed.awaitNanos(left);
        }
      }
      batch.addAll(waiting.values());
      waiting = new LinkedHashMap<>();
      return !batch.isEmpty() || refusal.isEmpty();
    } catch (InterruptedException _) {
      refusal = Optional.of(CLOSED);
      return false;
    } finally {
      lock.unlock();
    }
  }

  private void seal() throws IOException {
    if (!sealed) {
      write(new FrameBuilder<>(), List.of());
      sealed = !full;
    }
  }

  /** Writes the batch in as many frames as it takes; seals the last frame if the batch is empty. */
  private void writeBatch() throws IOException {
    if (batch.isEmpty()) {
      seal();
    }
    while (!batch.isEmpty()) {
      var frame = new FrameBuilder<T>();
      var taken = new ArrayList<PendingValue<T>>();
      for (PendingValue<T> next; frame.hasRoom() && (next = batch.peek()) != null; ) {
        if (addToFrame(frame, next)) {
          taken.add(next);
        }
        batch.remove();
      }
      if (frame.isEmpty()) {
        completeAll(taken, Optional.empty());
      } else {
        write(frame, taken);
        sealed = false;
      }
    }
  }

  private boolean addToFrame(FrameBuilder<T> frame, PendingValue<T> next) {
    try {
      journal.addEntry(frame, next.name, next.value);
      return true;
    } catch (RuntimeException unwritable) {
      LOG.error("[{}] cannot be stored", next.name, unwritable);
      completeAll(List.of(next), Optional.of(unwritable.toString()));
      return false;
    }
  }

  private void write(FrameBuilder<T> frame, List<PendingValue<T>> taken) throws IOException {
    try {
      long startNanos = System.nanoTime();
      journal.write(frame);
      metrics.recordSync(System.nanoTime() - startNanos);
      metrics.recordSize(journal.sizeBytes());
      if (full) {
        full = false;
        LOG.info("State is stored again: the disk has space");
      }
      completeAll(taken, Optional.empty());
    } catch (DiskFullException refused) {
      if (!full) {
        full = true;
        LOG.error("State cannot be stored: {}", refused.reason());
      }
      completeAll(taken, Optional.of(refused.reason()));
    } catch (IOException | RuntimeException | Error broken) {
      batch.addAll(taken);
      throw broken;
    }
  }

  private static <T> void completeAll(List<PendingValue<T>> taken, Optional<String> why) {
    taken.forEach(each -> each.complete(why));
  }

  private void fail(IOException broken) {
    Optional<String> why = Optional.of("the disk failed: " + journal.reasonOf(broken));
    lock.lock();
    try {
      refusal = why;
      batch.addAll(waiting.values());
      waiting.clear();
    } finally {
      lock.unlock();
    }
    batch.forEach(each -> each.complete(why));
    failed.accept(broken);
  }

  /** Writes the pending values, rejects new ones and releases the disk. Blocks for at most 10 s. */
  @Override
  public void close() {
    lock.lock();
    try {
      refusal = refusal.or(() -> Optional.of(CLOSED));
      changed.signal();
    } finally {
      lock.unlock();
    }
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

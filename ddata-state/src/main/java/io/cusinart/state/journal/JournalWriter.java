package io.cusinart.state.journal;

import io.cusinart.core.storage.DiskFullException;
import io.cusinart.core.storage.GroupCommitLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes values to a journal in a {@link GroupCommitLoop}. Thread-safe; only closing blocks.
 *
 * <p>Only the latest value of each name is kept for writing, as it includes the earlier ones. The
 * queue is therefore limited by the number of names, but the number of callbacks must be limited by
 * the callers. If the disk is full, the callers receive an error, and the writer tries again with
 * the next value.
 */
final class JournalWriter<T> implements GroupCommitLoop.Writer, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(JournalWriter.class);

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
  private final GroupCommitLoop loop;

  /** Guarded by the lock of the loop. */
  private Map<String, PendingValue<T>> waiting = new LinkedHashMap<>();

  /** The reason that callers get once the loop is closed. */
  private volatile String refusal = CLOSED;

  /** The batch that is being written. Only for the writing thread. */
  private final Queue<PendingValue<T>> batch = new ArrayDeque<>();

  private boolean full;
  private boolean sealed;

  private JournalWriter(Journal<T> journal, Consumer<IOException> failed, JournalMetrics metrics) {
    this.metrics = metrics;
    this.journal = journal;
    this.failed = failed;
    this.loop = new GroupCommitLoop("cusinart-journal", this);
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
    writer.loop.start();
    return writer;
  }

  /** Stores a value without confirmation. */
  void store(String name, T value) {
    boolean open = loop.lock();
    try {
      if (open) {
        pendingValue(name, value);
      }
    } finally {
      loop.unlock();
    }
  }

  /**
   * Stores a value.
   *
   * @param callback receives the reason for a failure, or empty once the value is on the disk;
   *     called on any thread
   */
  void store(String name, T value, Consumer<Optional<String>> callback) {
    storeAll(Map.of(name, value), callback);
  }

  /** Stores several values in one batch, and calls back for each. */
  void storeAll(Map<String, T> values, Consumer<Optional<String>> callback) {
    boolean open = loop.lock();
    try {
      if (open) {
        values.forEach((name, value) -> pendingValue(name, value).callbacks.add(callback));
        return;
      }
    } finally {
      loop.unlock();
    }
    values.forEach((_, _) -> callback.accept(Optional.of(refusal)));
  }

  private PendingValue<T> pendingValue(String name, T value) {
    PendingValue<T> pending = waiting.computeIfAbsent(name, _ -> new PendingValue<>(name, value));
    pending.value = value;
    return pending;
  }

  @Override
  public boolean hasArrivals() {
    return !waiting.isEmpty();
  }

  @Override
  public void takeArrivals() {
    batch.addAll(waiting.values());
    waiting = new LinkedHashMap<>();
  }

  @Override
  public Optional<Duration> idleTimeout() {
    return sealed ? Optional.empty() : Optional.of(GroupCommitLoop.SEALING_DELAY);
  }

  @Override
  public void write(boolean seal) throws IOException {
    writeBatch();
    if (seal && !sealed) {
      writeFrame(new FrameBuilder<>(), List.of());
      sealed = !full;
    }
  }

  /** Writes the batch in as many frames as it takes. */
  private void writeBatch() throws IOException {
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
        writeFrame(frame, taken);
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

  private void writeFrame(FrameBuilder<T> frame, List<PendingValue<T>> taken) throws IOException {
    metrics.health().stalls().beginWrite();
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
    } finally {
      metrics.health().stalls().endWrite();
    }
  }

  private static <T> void completeAll(List<PendingValue<T>> taken, Optional<String> why) {
    taken.forEach(each -> each.complete(why));
  }

  @Override
  public void onFailure(Throwable cause) {
    IOException broken = cause instanceof IOException ofDisk ? ofDisk : new IOException(cause);
    refusal = "the disk failed: " + journal.reasonOf(broken);
    metrics.health().onFailure(refusal);
    loop.stop();
    finishRound();
    failed.accept(broken);
  }

  /** Refuses the values that a failure has left unwritten. */
  @Override
  public void finishRound() {
    for (PendingValue<T> next; (next = batch.poll()) != null; ) {
      next.complete(Optional.of(refusal));
    }
  }

  @Override
  public void release() {
    journal.close();
  }

  /** Writes the pending values, rejects new ones and releases the disk. Blocks for at most 10 s. */
  @Override
  public void close() {
    loop.close();
  }
}

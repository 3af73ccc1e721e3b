package io.cusinart.core.events;

import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.RecordMappingException;
import io.cusinart.core.storage.datadir.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of an {@link EventLog} for the node's next process. Thread-safe.
 *
 * <p>The node does not depend on the file. One that cannot be read counts as missing, and a write
 * that has failed is repeated with the next change.
 */
final class EventFile {
  static final String NAME = "node.events";

  private static final Logger LOG = LoggerFactory.getLogger(EventFile.class);

  /** The changes of this time share one write. */
  private static final long DELAY_SECONDS = 5;

  private static final long CLOSE_TIMEOUT_SECONDS = 2;

  /**
   * The contents of the file, which are encoded as CBOR.
   *
   * @param closed whether the node has written them as it stopped
   */
  record Contents(List<GroupedEvent> events, boolean closed) {
    Contents {
      events = List.copyOf(events);
    }

    static Contents decode(byte[] bytes) {
      return new RecordFormat<>(Contents.class).decode(bytes);
    }

    byte[] encode() {
      return new RecordFormat<>(Contents.class).encodeUnchecked(this);
    }
  }

  private final Path path;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final ScheduledThreadPoolExecutor writer =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofVirtual().name("cusinart-events").factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  EventFile(Path directory) {
    this.path = directory.resolve(NAME);
    writer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    // A thread that a task has started would keep the task's class loader.
    writer.prestartCoreThread();
  }

  /** Returns what the previous process has written. Blocks. */
  Optional<Contents> read() {
    try {
      return Optional.ofNullable(Contents.decode(Files.readAllBytes(path)));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException | RecordMappingException unreadable) {
      LOG.warn(
          "The earlier events are lost, because [{}] cannot be read: {}",
          path,
          unreadable.toString());
      return Optional.empty();
    }
  }

  /** Schedules a write, unless one is scheduled or the file is closed. Does not block. */
  void writeSoon(Supplier<List<GroupedEvent>> events) {
    if (scheduled.compareAndSet(false, true)) {
      Runnable task =
          () -> {
            scheduled.set(false);
            if (!writer.isShutdown()) {
              write(new Contents(events.get(), false));
            }
          };
      var _ = writer.schedule(task, DELAY_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void write(Contents contents) {
    try {
      new AtomicFile(path).replace(contents.encode());
    } catch (UncheckedIOException | RecordMappingException failed) {
      // The health checks report a full or broken disk.
      LOG.debug("[{}] could not be written", path, failed);
    }
  }

  /** Writes the file for the last time. Blocks for up to two seconds. Idempotent. */
  void close(List<GroupedEvent> events) {
    writer.execute(() -> write(new Contents(events, true)));
    writer.shutdown();
    try {
      var _ = writer.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.cusinart.core.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.storage.datadir.DiskFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One of the logs of a service, as its owner sees it: with the operations that are not durable yet.
 * Thread-safe.
 *
 * <p>The entries that are not durable are in memory, and so are a few of the newest others. All
 * older ones are read from the disk.
 */
final class SharedLog implements AppendLog, LogWriter.Buffer {

  /** Durable entries are kept in memory as long as all together are not longer than this. */
  private static final int MAX_CACHED_BYTES = 64 * 1_024;

  /** The logs to which this one belongs. */
  interface Owner {

    /** Lets the next caller open the log, or create another one of that name. */
    void release(SharedLog log, boolean deleted);
  }

  @SuppressWarnings("ArrayRecordComponent") // Never compared, and created for every entry.
  private record RecentEntry(long operation, byte[] bytes) {}

  private final LogJournal journal;
  private final LogWriter writer;
  private final Owner owner;
  private final int number;
  private final String name;
  private long first;
  private long next;
  private boolean open = true;

  /** The newest entries without a gap, by position. */
  private final NavigableMap<Long, RecentEntry> recent = new TreeMap<>();

  private long recentBytes;
  private long durable;

  SharedLog(LogJournal journal, LogWriter writer, Owner owner, LogIndex found) {
    this.journal = journal;
    this.writer = writer;
    this.owner = owner;
    this.number = found.number();
    this.name = found.name();
    this.first = found.first();
    this.next = found.next();
  }

  String name() {
    return name;
  }

  /** Allows to use the log again. */
  synchronized void reopen() {
    open = true;
  }

  private void requireOpen() {
    if (!open) {
      throw new IllegalStateException("the log [%s] is closed".formatted(name));
    }
  }

  @Override
  public synchronized long first() {
    return first;
  }

  @Override
  public synchronized long next() {
    return next;
  }

  @Override
  public synchronized long append(byte[] entry) {
    requireOpen();
    if (entry.length > LogRecord.MAX_ENTRY_BYTES) {
      throw new RuntimeFailure.Invalid(
          "an entry for log [%s] has %d bytes; at most %d are allowed"
              .formatted(name, entry.length, LogRecord.MAX_ENTRY_BYTES));
    }
    long operation = submit(LogRecord.Kind.ENTRY, next, entry);
    recent.put(next, new RecentEntry(operation, entry));
    recentBytes += entry.length;
    return next++;
  }

  private long submit(LogRecord.Kind kind, long position, byte... bytes) {
    return writer.submit(this, new LogRecord(kind, number, position, bytes));
  }

  @Override
  public void sync(Consumer<Optional<RuntimeFailure>> then) {
    writer.sync(then);
  }

  @Override
  public synchronized void release(long operation) {
    durable = operation;
    while (recentBytes > MAX_CACHED_BYTES
        && recent.firstEntry().getValue().operation() <= durable) {
      recentBytes -= recent.pollFirstEntry().getValue().bytes().length;
    }
  }

  @Override
  public List<byte[]> read(long from, int maxBytes) {
    if (from < first() || from >= next()) {
      throw new IndexOutOfBoundsException(
          "log [%s] has entries from %d to %d, not %d".formatted(name, first(), next() - 1, from));
    }
    var batch = new EntryBatch(maxBytes);
    for (long at = from; at < next() && !batch.isFull(); at = from + batch.entries().size()) {
      long recentFrom = addRecent(batch, at);
      if (at < recentFrom) {
        addStored(batch, at, recentFrom);
      }
    }
    return batch.entries();
  }

  /**
   * Adds the entries from a position on if they are in memory. Returns the position of the first
   * one that is.
   */
  private synchronized long addRecent(EntryBatch batch, long position) {
    long recentFrom = recent.isEmpty() ? next : recent.firstKey();
    if (position >= recentFrom) {
      for (RecentEntry each : recent.tailMap(position, true).values()) {
        batch.add(each.bytes());
        if (batch.isFull()) {
          break;
        }
      }
    }
    return recentFrom;
  }

  private void addStored(EntryBatch batch, long from, long to) {
    try {
      journal.read(number, from, to, batch);
    } catch (IOException failed) {
      String text = "log [%s] cannot be read: %s".formatted(name, journal.reasonOf(failed));
      throw DiskFailure.lacksDescriptors(failed)
          ? new RuntimeFailure.Unavailable(text, Duration.ofSeconds(1))
          : new UncheckedIOException(text, failed);
    }
  }

  @Override
  public synchronized void truncateFrom(long position) {
    requireOpen();
    if (position < first || position > next) {
      throw new IndexOutOfBoundsException(
          "log [%s] has entries from %d to %d; none can be removed from %d on"
              .formatted(name, first, next - 1, position));
    }
    if (position < next) {
      var _ = submit(LogRecord.Kind.TRUNCATE_FROM, position);
      removeRecent(recent.tailMap(position, true));
      next = position;
    }
  }

  @Override
  public synchronized void truncateBefore(long position) {
    requireOpen();
    if (position > first) {
      var _ = submit(LogRecord.Kind.TRUNCATE_BEFORE, position);
      removeRecent(recent.headMap(position, false));
      first = position;
      next = Math.max(next, position);
    }
  }

  private void removeRecent(NavigableMap<Long, RecentEntry> removed) {
    removed.values().forEach(each -> recentBytes -= each.bytes().length);
    removed.clear();
  }

  @Override
  public boolean needsTruncation() {
    return journal.catalog().log(number).map(LogIndex::needsTruncation).orElse(false);
  }

  @Override
  public synchronized void delete() {
    requireOpen();
    var _ = submit(LogRecord.Kind.DELETE, 0);
    removeRecent(recent);
    first = next;
    open = false;
    owner.release(this, true);
  }

  @Override
  public synchronized void close() {
    if (open) {
      open = false;
      owner.release(this, false);
    }
  }
}

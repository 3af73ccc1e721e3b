package io.cusinart.sharding.internal.files;

import io.cusinart.core.storage.Disk;
import io.cusinart.core.storage.files.FileOpenException;
import io.cusinart.sharding.ShardFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads, writes and unlinks the files of a {@link FileTable}. Thread-safe; all methods but {@link
 * #submit} block.
 *
 * <p>A write that has failed stays in the queue and is repeated, which is safe because it has a
 * position. A failed fsync is never repeated: the kernel may have dropped the pages. A file that
 * could not be opened for its fsync is unharmed, and the caller may try again.
 */
final class FileIo {

  /** The end of the names of files that belong to no state. */
  static final String TEMPORARY = "~";

  private final Disk disk;
  private final FileTable table;
  private final Executor threads;
  private final Consumer<RuntimeException> onFatal;
  private final FileMappings mappings;

  /** Held while files are changed, but not while they are forced. */
  private final Object writeLock = new Object();

  private volatile boolean closed;

  FileIo(Disk disk, FileTable table, Executor threads, Consumer<RuntimeException> onFatal) {
    this.disk = disk;
    this.table = table;
    this.threads = threads;
    this.onFatal = onFatal;
    this.mappings = new FileMappings(disk);
  }

  Disk disk() {
    return disk;
  }

  /** Runs an action on a thread that may block. Does not block. */
  <T> CompletionStage<T> submit(Callable<T> action) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return action.call();
          } catch (Exception failed) {
            throw new CompletionException(failed);
          }
        },
        threads);
  }

  /** See {@link ShardFiles#read}. */
  void read(String file, long position, ByteBuffer target, boolean mapped) throws IOException {
    ByteBuffer stored = target.slice(target.position(), table.copyQueued(file, position, target));
    if (stored.hasRemaining() && !(mapped && mappings.read(file, position, stored))) {
      try {
        disk.read(file, position, stored);
      } catch (NoSuchFileException missing) {
        if (!table.keeps(file)) {
          throw missing;
        }
      }
      stored.put(new byte[stored.remaining()]);
    }
    target.position(target.limit());
  }

  /** Writes what is queued now. */
  void writeQueued() throws IOException {
    synchronized (writeLock) {
      for (QueuedFile file : table.unwritten()) {
        long length = table.lengthOf(file);
        for (var next = table.nextWrite(file, length);
            next.isPresent();
            next = table.nextWrite(file, length)) {
          write(file.name(), next.get().position(), join(next.get().parts()));
          table.onWritten(next.get());
        }
      }
    }
  }

  private static ByteBuffer join(List<ByteBuffer> parts) {
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    ByteBuffer joined = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(joined::put);
    return joined.flip();
  }

  void write(String file, long position, ByteBuffer bytes) throws IOException {
    synchronized (writeLock) {
      requireOpen();
      disk.write(file, position, bytes);
      mappings.drop(file);
    }
  }

  /** Keeps late actions away from files that the next replica of this shard has opened. */
  private void requireOpen() throws IOException {
    if (closed) {
      throw new ClosedChannelException();
    }
  }

  /** Makes files and their names durable. */
  void force(Collection<String> files) throws IOException {
    requireOpen();
    try {
      for (String each : files) {
        try {
          disk.force(each);
        } catch (NoSuchFileException _) {
          // It was deleted meanwhile, or is lost, which a read or the scrub finds.
        }
      }
      disk.forceNames();
    } catch (FileOpenException unopened) {
      throw unopened;
    } catch (IOException failed) {
      closed = true;
      onFatal.accept(
          new UncheckedIOException(
              "the files in %s cannot be made durable: %s".formatted(disk, disk.reasonOf(failed)),
              failed));
      throw failed;
    }
  }

  /** Unlinks a file unless it is still needed, which is checked while nothing can write it. */
  void unlink(String file, Predicate<String> needed) throws IOException {
    synchronized (writeLock) {
      requireOpen();
      if (!needed.test(file)) {
        disk.delete(file);
        mappings.drop(file);
      }
    }
  }

  /** Unlinks the files that are no longer needed, except temporary ones. */
  void sweep(Predicate<String> needed) throws IOException {
    for (String each : disk.names()) {
      if (!each.endsWith(TEMPORARY) && !needed.test(each)) {
        unlink(each, needed);
      }
    }
  }

  /** Writes what is queued if it can, so that tools see it, and refuses all later changes. */
  void close() {
    synchronized (writeLock) {
      try {
        writeQueued();
      } catch (IOException _) {
        // The Raft log has these bytes too.
      }
      closed = true;
    }
    mappings.close();
  }
}

package io.cusinart.cli.driver;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.datadir.TemporaryDirectory;
import io.cusinart.core.internal.code.CodeFile;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The files that users have uploaded to a worker, named by their hash. An interrupted upload can be
 * continued, and a file gets its name only after its hash was checked. The least recently used
 * files are deleted when the store is full. Thread-safe; methods block.
 */
final class UploadStore {

  private static final String PART = ".part";

  /** Bounds the memory of this index and the number of inodes. */
  private static final int MAX_ENTRIES = 10 * ProgramLaunch.MAX_FILES;

  /** The final size of a file, and the time of its last use. */
  private record Entry(long size, long usedMillis) {}

  private final Path directory;
  private final long maxBytes;
  private final DriverDisk disk;
  private final LongSupplier clock;

  /**
   * By hash, in the order of use. The files' own times cannot record that, because a driver takes a
   * jar with a new time for a changed one.
   */
  private final LinkedHashMap<String, Entry> entries = new LinkedHashMap<>();

  private long totalBytes;

  /** Opens the store in a directory, which need not exist. */
  UploadStore(Path directory, long maxBytes, DriverDisk disk, LongSupplier clock) {
    this.directory = directory;
    this.maxBytes = maxBytes;
    this.disk = disk;
    this.clock = clock;
    DriverDisk.list(directory).stream()
        .map(Path::toFile)
        .sorted(Comparator.comparingLong(File::lastModified))
        .forEach(file ->
            record(
                file.getName().replace(PART, ""), new Entry(file.length(), file.lastModified())));
  }

  /**
   * Returns the number of stored bytes of each incomplete file, by hash.
   *
   * @throws IOException if the missing bytes do not fit on the disk
   * @throws RuntimeFailure.Invalid if the files exceed the size of the store
   */
  synchronized Map<String, Long> findMissing(List<CodeFile> files) throws IOException {
    requireWithinLimit(files.stream().mapToLong(CodeFile::size).sum());
    var missing = new HashMap<String, Long>();
    long bytes = 0;
    for (CodeFile file : files) {
      Entry known = entries.get(file.hash());
      if (known != null) {
        record(file.hash(), new Entry(known.size(), clock.getAsLong()));
      }
      if (!isComplete(file) && !missing.containsKey(file.hash())) {
        long stored = partLength(file);
        missing.put(file.hash(), stored);
        bytes += file.size() - stored;
      }
    }
    if (bytes > 0) {
      disk.requireSpace(DriverDisk.createDirectories(directory), bytes);
    }
    return missing;
  }

  private void requireWithinLimit(long bytes) {
    if (bytes > maxBytes) {
      throw new RuntimeFailure.Invalid(
          "the program and its files have %s bytes, more than %smax-store-bytes %s; leave some out, or raise the limit on the workers"
              .formatted(bytes, DriverSettings.SECTION, maxBytes));
    }
  }

  /**
   * Appends bytes to a file if they follow those that are stored.
   *
   * @return the number of stored bytes, which is the file's size once it is complete
   * @throws IOException if they cannot be stored; the incomplete file is then deleted
   * @throws RuntimeFailure.Invalid if the content does not have its hash
   */
  synchronized long append(CodeFile file, long offset, ByteBuffer data) throws IOException {
    requireWithinLimit(file.size());
    if (isComplete(file)) {
      return file.size();
    }
    long stored = partLength(file);
    if (offset != stored) {
      return stored;
    }
    if (data.remaining() > file.size() - offset) {
      throw changed(file);
    }
    long end = offset + data.remaining();
    try {
      makeRoom(file);
      disk.requireSpace(DriverDisk.createDirectories(directory), file.size() - offset);
      write(file, offset, data, end == file.size());
      return end;
    } catch (IOException failed) {
      delete(file.hash());
      throw failed;
    }
  }

  private void makeRoom(CodeFile file) {
    record(file.hash(), new Entry(file.size(), clock.getAsLong()));
    while (totalBytes > maxBytes || entries.size() > MAX_ENTRIES) {
      delete(entries.sequencedKeySet().getFirst());
    }
  }

  private void write(CodeFile file, long offset, ByteBuffer data, boolean last) throws IOException {
    Path part = partOf(file.hash());
    try (var channel =
        FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.truncate(offset).position(offset);
      while (data.hasRemaining()) {
        channel.write(data);
      }
      if (last) {
        channel.force(true);
      }
    }
    if (last) {
      if (!CodeFile.hashOf(part).equals(file.hash())) {
        delete(file.hash());
        throw changed(file);
      }
      Files.move(part, pathOf(file), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private static RuntimeFailure changed(CodeFile file) {
    return new RuntimeFailure.Invalid(
        "%s does not match its hash, so it has changed during the upload; submit the program again"
            .formatted(file.name()));
  }

  /** Returns the path of a complete file. It may be deleted once this object's lock is released. */
  Path pathOf(CodeFile file) {
    return directory.resolve(file.hash());
  }

  private Path partOf(String hash) {
    return directory.resolve(hash + PART);
  }

  private boolean isComplete(CodeFile file) {
    File complete = pathOf(file).toFile();
    return complete.isFile() && complete.length() == file.size();
  }

  /** A part with all bytes was not checked before a crash, and is uploaded again. */
  private long partLength(CodeFile file) {
    long length = partOf(file.hash()).toFile().length();
    return length < file.size() ? length : 0;
  }

  /** Deletes the files that have not been used since this time. */
  synchronized void deleteUnusedSince(long millis) {
    while (!entries.isEmpty() && entries.sequencedValues().getFirst().usedMillis() < millis) {
      delete(entries.sequencedKeySet().getFirst());
    }
  }

  private void record(String hash, Entry entry) {
    Entry before = entries.putLast(hash, entry);
    totalBytes += entry.size() - (before == null ? 0 : before.size());
  }

  private void delete(String hash) {
    Entry before = entries.remove(hash);
    totalBytes -= before == null ? 0 : before.size();
    TemporaryDirectory.delete(directory.resolve(hash));
    TemporaryDirectory.delete(partOf(hash));
  }
}

package io.cusinart.cli.driver;

import static java.util.Objects.requireNonNull;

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
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files that users have uploaded to a worker, named by their hash. An interrupted upload can be
 * continued, and a file gets its name only after its hash was checked. The least recently used
 * files are deleted when the disk is full, or when they and the programs' other files exceed the
 * limit. Thread-safe; methods block.
 */
final class UploadStore {

  private static final String PART = ".part";

  /** Bounds the memory of this index and the number of inodes. */
  private static final int MAX_ENTRIES = 10 * ProgramLaunch.MAX_FILES;

  /** The final size of a file, and the time of its last use. */
  private record Entry(long size, long usedMillis) {}

  private final Path directory;
  private final long maxBytes;
  private final LongSupplier otherBytes;
  private final DriverDisk disk;
  private final LongSupplier clock;

  /**
   * By hash, in the order of use. The files' own times cannot record that, because a driver takes a
   * jar with a new time for a changed one.
   */
  private final LinkedHashMap<String, Entry> entries = new LinkedHashMap<>();

  /** The jars of running programs. Deleting one would free nothing, because it has other links. */
  private final List<CodeFile> pinned = new ArrayList<>();

  private long totalBytes;

  /**
   * Opens the store in a directory, which need not exist.
   *
   * @param otherBytes the part of the limit that the directories of programs take; must not block
   */
  UploadStore(
      Path directory, long maxBytes, LongSupplier otherBytes, DriverDisk disk, LongSupplier clock) {
    this.otherBytes = otherBytes;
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
      DriverDisk.createDirectories(directory);
      var _ = makeRoom(0, bytes, files);
      disk.requireSpace(directory, bytes);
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
      DriverDisk.createDirectories(directory);
      record(file.hash(), new Entry(file.size(), clock.getAsLong()));
      if (!makeRoom(0, 0, List.of(file))) {
        disk.requireSpace(directory, file.size() - offset);
        throw new DriverDisk.NoSpaceException(
            "other programs have taken the rest of %smax-store-bytes %s; submit the program again"
                .formatted(DriverSettings.SECTION, maxBytes));
      }
      disk.requireSpace(directory, file.size() - offset);
      write(file, offset, data, end == file.size());
      return end;
    } catch (IOException failed) {
      delete(file.hash());
      throw failed;
    }
  }

  /**
   * Deletes the least recently used files until further bytes fit, and tests if they do.
   *
   * @param bytes those that must fit within the limit
   * @param diskBytes those that must fit on the disk
   * @param kept files that are not deleted
   */
  synchronized boolean makeRoom(long bytes, long diskBytes, List<CodeFile> kept) {
    if (fits(bytes, diskBytes)) {
      return true;
    }
    Set<String> needed = hashesOf(Stream.concat(pinned.stream(), kept.stream()));
    for (String hash : List.copyOf(entries.keySet())) {
      if (!needed.contains(hash)) {
        delete(hash);
        if (fits(bytes, diskBytes)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean fits(long bytes, long diskBytes) {
    return totalBytes + otherBytes.getAsLong() + bytes <= maxBytes
        && entries.size() <= MAX_ENTRIES
        && disk.roomIn(directory) >= diskBytes;
  }

  private static Set<String> hashesOf(Stream<CodeFile> files) {
    return files.map(CodeFile::hash).collect(Collectors.toSet());
  }

  /** Keeps jars until they are {@linkplain #release released}. */
  synchronized void pin(List<CodeFile> jars) {
    pinned.addAll(jars);
  }

  synchronized void release(List<CodeFile> jars) {
    jars.forEach(pinned::remove);
  }

  /** Returns the size of the pinned jars and these further ones, each counted once. */
  synchronized long pinnedBytesWith(List<CodeFile> jars) {
    var sizes = new HashMap<String, Long>();
    Stream.concat(pinned.stream(), jars.stream()).forEach(jar -> sizes.put(jar.hash(), jar.size()));
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the size of the files that {@link #makeRoom} can delete. */
  synchronized long unpinnedBytes() {
    return Math.max(0, totalBytes - pinnedBytesWith(List.of()));
  }

  /**
   * Puts complete files into a directory, under their names. They are copies, because a program may
   * change them. If there is no room for copies, the files are moved out of the store instead.
   */
  synchronized void install(List<CodeFile> files, Path target) throws IOException {
    long bytes = files.stream().mapToLong(CodeFile::size).sum();
    boolean copies = makeRoom(bytes, bytes, files);
    Set<String> jars = hashesOf(pinned.stream());
    var installed = new HashMap<String, Path>();
    for (CodeFile file : files) {
      Path path = target.resolve(file.name());
      Files.createDirectories(requireNonNull(path.getParent()));
      if (copies || jars.contains(file.hash()) || installed.containsKey(file.hash())) {
        disk.requireSpace(target, file.size());
        Files.copy(installed.getOrDefault(file.hash(), pathOf(file)), path);
      } else {
        Files.move(pathOf(file), path);
        delete(file.hash());
      }
      installed.put(file.hash(), path);
    }
  }

  /** Removes an unchanged file from a program's directory, and stores it if it is missing here. */
  synchronized void takeBack(CodeFile file, Path copy) throws IOException {
    if (entries.containsKey(file.hash()) || WorkFiles.hasOtherLinks(copy)) {
      Files.delete(copy);
    } else {
      Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
      DriverDisk.createDirectories(directory);
      Files.move(copy, pathOf(file));
      record(file.hash(), new Entry(file.size(), clock.getAsLong()));
    }
  }

  /** Returns the size of each stored file, by hash. */
  synchronized Map<String, Long> sizes() {
    var sizes = new HashMap<String, Long>();
    entries.forEach((hash, entry) -> sizes.put(hash, entry.size()));
    return sizes;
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
    List<String> unused =
        entries.entrySet().stream()
            .takeWhile(each -> each.getValue().usedMillis() < millis)
            .map(Map.Entry::getKey)
            .toList();
    Set<String> jars = hashesOf(pinned.stream());
    unused.stream().filter(hash -> !jars.contains(hash)).forEach(this::delete);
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

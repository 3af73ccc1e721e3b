package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory of files that are named by their hash, for shipped builds and for uploads. A file is
 * written in parts, and gets its name only after its content was checked. The least recently used
 * files are deleted first, and pinned ones never. Thread-safe, by its own monitor; methods block.
 */
public class HashedFiles {
  static final String PART = ".part";

  /** The final size of a file, and the time of its last use. */
  private record Entry(long size, long usedMillis) {}

  private final Path directory;
  private final String suffix;
  private final LongSupplier clock;
  private final Set<String> verified = ConcurrentHashMap.newKeySet();
  private final List<CodeFile> pinned = new ArrayList<>();

  /** By hash, in the order of use, which begins as that of the files' modification times. */
  private final LinkedHashMap<String, Entry> entries = new LinkedHashMap<>();

  private long totalBytes;

  /**
   * Lists a directory, which need not exist. Files that are not named by a hash are left alone.
   *
   * @param suffix the end of the names of complete files
   */
  public HashedFiles(Path directory, String suffix, LongSupplier clock) {
    this.directory = directory;
    this.suffix = suffix;
    this.clock = clock;
    Stream.of(Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]))
        .filter(file -> CodeFile.HASH.matcher(file.getName()).lookingAt())
        .sorted(Comparator.comparingLong(File::lastModified))
        .forEach(file ->
            record(
                file.getName().replace(PART, "").replace(suffix, ""),
                new Entry(file.length(), file.lastModified())));
  }

  /** Returns the path of a complete file. Unless it is pinned, it may be deleted at any time. */
  public final Path pathOf(CodeFile file) {
    return directory.resolve(file.hash() + suffix);
  }

  /** Returns the number of stored bytes of an incomplete file; empty if it is complete. */
  protected final Optional<Long> findPart(CodeFile file) {
    if (Files.isRegularFile(pathOf(file)) && pathOf(file).toFile().length() == file.size()) {
      return Optional.empty();
    }
    // A part with all bytes was not checked before a crash, and is written again.
    long length = directory.resolve(file.hash() + PART).toFile().length();
    return Optional.of(length < file.size() ? length : 0);
  }

  /** Tests if a file is complete. One of an earlier run is checked once, and deleted if damaged. */
  final boolean isIntact(CodeFile file) throws IOException {
    if (findPart(file).isPresent()) {
      return false;
    }
    if (verified.contains(file.hash()) || CodeFile.hashOf(pathOf(file)).equals(file.hash())) {
      verified.add(file.hash());
      return true;
    }
    delete(file.hash());
    return false;
  }

  /**
   * Appends bytes to a file if they follow those that are stored.
   *
   * @param durable true to force the file to the disk before it gets its name
   * @return the number of stored bytes, which is the file's size once it is complete
   * @throws RuntimeFailure.Invalid from {@link #mismatch} if the content does not have its hash
   */
  protected final synchronized long write(
      CodeFile file, long offset, ByteBuffer data, boolean durable) throws IOException {
    Optional<Long> stored = findPart(file);
    if (!stored.equals(Optional.of(offset))) {
      return stored.orElse(file.size());
    }
    recordUse(file);
    long end = offset + data.remaining();
    Path part = directory.resolve(file.hash() + PART);
    try (var channel =
        FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.truncate(offset).position(offset);
      while (data.hasRemaining()) {
        channel.write(data);
      }
      if (durable && end == file.size()) {
        channel.force(true);
      }
    }
    if (end >= file.size()) {
      if (end > file.size() || !CodeFile.hashOf(part).equals(file.hash())) {
        discardPart(file);
        throw mismatch(file);
      }
      Files.move(part, pathOf(file), StandardCopyOption.ATOMIC_MOVE);
      verified.add(file.hash());
    }
    return end;
  }

  /**
   * Stores a whole file if this is its content. Returns true if so.
   *
   * @param checksum the file's {@link CodeFile#checksumOf}, which is compared in place of its hash;
   *     null if it is unknown
   */
  final boolean copy(CodeFile file, @Nullable String checksum, InputStream content)
      throws IOException {
    Path part = directory.resolve(Thread.currentThread().threadId() + PART);
    try {
      try (OutputStream out = Files.newOutputStream(part)) {
        boolean same =
            checksum == null
                ? CodeFile.copyAndHash(content, out).equals(file.hash())
                : CodeFile.copyAndChecksum(content, out).equals(checksum);
        if (!same) {
          return false;
        }
      }
      Files.move(part, pathOf(file), StandardCopyOption.ATOMIC_MOVE);
      verified.add(file.hash());
      recordUse(file);
      return true;
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** Returns the failure for a content that does not have its hash. */
  protected RuntimeFailure mismatch(CodeFile file) {
    return new RuntimeFailure.Invalid(
        file.name()
            + " does not match its hash, so it has changed since the program started; start the program again");
  }

  /** Deletes what was written of an incomplete file. */
  protected final synchronized void discardPart(CodeFile file) {
    if (Files.exists(pathOf(file))) {
      TemporaryDirectory.delete(directory.resolve(file.hash() + PART));
      record(file.hash(), new Entry(pathOf(file).toFile().length(), clock.getAsLong()));
    } else {
      delete(file.hash());
    }
  }

  /** Counts a file with its final size, as the most recently used one. */
  protected final synchronized void recordUse(CodeFile file) {
    record(file.hash(), new Entry(file.size(), clock.getAsLong()));
  }

  private void record(String hash, Entry entry) {
    Entry before = entries.putLast(hash, entry);
    totalBytes += entry.size() - (before == null ? 0 : before.size());
  }

  /** Deletes a file, even a pinned one. */
  protected final synchronized void delete(String hash) {
    Entry before = entries.remove(hash);
    totalBytes -= before == null ? 0 : before.size();
    verified.remove(hash);
    TemporaryDirectory.delete(directory.resolve(hash + suffix));
    TemporaryDirectory.delete(directory.resolve(hash + PART));
  }

  /** Deletes the least recently used files but {@code kept} until a condition holds, if it can. */
  protected final synchronized boolean evictUntil(BooleanSupplier fits, List<CodeFile> kept) {
    if (fits.getAsBoolean()) {
      return true;
    }
    Set<String> needed = pinnedWith(kept).keySet();
    for (String hash : List.copyOf(entries.keySet())) {
      if (!needed.contains(hash)) {
        delete(hash);
        if (fits.getAsBoolean()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Deletes the files that have not been used since this time. */
  public final synchronized void deleteUnusedSince(long millis) {
    Set<String> needed = pinnedWith(List.of()).keySet();
    entries.entrySet().stream()
        .takeWhile(each -> each.getValue().usedMillis() < millis)
        .map(Map.Entry::getKey)
        .filter(hash -> !needed.contains(hash))
        .toList()
        .forEach(this::delete);
  }

  /** Keeps files until they are {@linkplain #release released}. */
  public final synchronized void pin(List<CodeFile> files) {
    pinned.addAll(files);
  }

  /** Undoes one call of {@link #pin}. */
  public final synchronized void release(List<CodeFile> files) {
    files.forEach(pinned::remove);
  }

  /** Returns the sizes of the pinned files and these further ones, by hash. */
  protected final synchronized Map<String, Long> pinnedWith(List<CodeFile> further) {
    return Stream.concat(pinned.stream(), further.stream())
        .collect(Collectors.toMap(CodeFile::hash, CodeFile::size, Math::max));
  }

  /** Returns the size of the pinned files and these further ones, each counted once. */
  public final long pinnedBytesWith(List<CodeFile> further) {
    return pinnedWith(further).values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the final size of all files. */
  protected final synchronized long totalBytes() {
    return totalBytes;
  }

  /** Returns the number of files. */
  protected final synchronized int count() {
    return entries.size();
  }

  /** Returns the final size of each file, by hash. */
  public final synchronized Map<String, Long> sizes() {
    var sizes = new HashMap<String, Long>();
    entries.forEach((hash, entry) -> sizes.put(hash, entry.size()));
    return sizes;
  }
}

package io.cusinart.childjvms.driver;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.code.HashedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The files that users have uploaded to a worker. An interrupted upload can be continued. The least
 * recently used files are deleted when the disk is full, or when they and the programs' other files
 * exceed the limit. The jars of running programs are pinned, because they have other links. Uses do
 * not change a file's time, because a driver takes a jar with a new time for a changed one.
 * Thread-safe; methods block.
 */
final class UploadStore extends HashedFiles {

  /** Bounds the memory of this index and the number of inodes. */
  private static final int MAX_ENTRIES = 10 * ProgramLaunch.MAX_FILES;

  private final Path directory;
  private final long maxBytes;
  private final LongSupplier otherBytes;
  private final DriverDisk disk;

  /**
   * Opens the store in a directory, which need not exist.
   *
   * @param otherBytes the part of the limit that the directories of programs take; must not block
   */
  UploadStore(
      Path directory, long maxBytes, LongSupplier otherBytes, DriverDisk disk, LongSupplier clock) {
    super(directory, "", clock);
    this.otherBytes = otherBytes;
    this.directory = directory;
    this.maxBytes = maxBytes;
    this.disk = disk;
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
    Set<String> known = sizes().keySet();
    for (CodeFile file : files) {
      if (known.contains(file.hash())) {
        recordUse(file);
      }
      Optional<Long> stored = findPart(file);
      if (stored.isPresent() && missing.putIfAbsent(file.hash(), stored.get()) == null) {
        bytes += file.size() - stored.get();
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
    Optional<Long> stored = findPart(file);
    if (!stored.equals(Optional.of(offset))) {
      return stored.orElse(file.size());
    }
    try {
      DriverDisk.createDirectories(directory);
      recordUse(file);
      if (!makeRoom(0, 0, List.of(file))) {
        disk.requireSpace(directory, file.size() - offset);
        throw new DriverDisk.NoSpaceException(
            "other programs have taken the rest of %smax-store-bytes %s; submit the program again"
                .formatted(DriverSettings.SECTION, maxBytes));
      }
      disk.requireSpace(directory, file.size() - offset);
      return write(file, offset, data, true);
    } catch (IOException failed) {
      discardPart(file);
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
    return evictUntil(
        () ->
            totalBytes() + otherBytes.getAsLong() + bytes <= maxBytes
                && count() <= MAX_ENTRIES
                && disk.roomIn(directory) >= diskBytes,
        kept);
  }

  /** Makes the names of the complete files durable, whose contents already are. */
  void force() throws IOException {
    DriverDisk.force(directory);
  }

  /** Returns the size of the files that {@link #makeRoom} can delete. */
  synchronized long unpinnedBytes() {
    return Math.max(0, totalBytes() - pinnedBytesWith(List.of()));
  }

  /**
   * Puts complete files into a directory, under their names. They are copies, because a program may
   * change them. If there is no room for copies, the files are moved out of the store instead.
   */
  synchronized void install(List<CodeFile> files, Path target) throws IOException {
    long bytes = files.stream().mapToLong(CodeFile::size).sum();
    boolean copies = makeRoom(bytes, bytes, files);
    Set<String> jars = pinnedWith(List.of()).keySet();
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
    if (sizes().containsKey(file.hash()) || WorkFiles.hasOtherLinks(copy)) {
      Files.delete(copy);
    } else {
      Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
      DriverDisk.createDirectories(directory);
      Files.move(copy, pathOf(file));
      recordUse(file);
    }
  }

  @Override
  protected RuntimeFailure mismatch(CodeFile file) {
    return new RuntimeFailure.Invalid(
        "%s does not match its hash, so it has changed during the upload; submit the program again"
            .formatted(file.name()));
  }
}

package io.cusinart.core.internal.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.datadir.DiskSpace;
import io.cusinart.core.datadir.TemporaryDirectory;
import io.cusinart.core.execution.TaskRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of shipped builds on a worker's disk, named by their hash. A file gets its name only
 * after its hash was checked, and a file of an earlier run is checked again before its first use.
 * The least recently used files are deleted when the store or the disk is full. Thread-safe;
 * methods block.
 */
final class CodeStore {
  private static final String JAR = ".jar";

  /** The source of a file's content. */
  interface Source {
    /** Returns the next bytes from this offset on; none at the end. */
    byte[] read(CodeFile file, long offset);
  }

  private final Optional<Path> configured;
  private final long maxBytes;
  private final ServiceReserve reserve;
  private final Set<String> verified = ConcurrentHashMap.newKeySet();

  // Guarded by this object.
  private final List<CodeFile> pinned = new ArrayList<>();
  private @Nullable Path directory;

  /** Creates a store in a directory, or else in a temporary one. Creates no file yet. */
  CodeStore(Optional<Path> directory, long maxBytes, ServiceReserve reserve) {
    this.configured = directory;
    this.maxBytes = maxBytes;
    this.reserve = reserve;
  }

  /**
   * Returns the paths of the files after fetching the missing ones. They are not deleted until they
   * are {@linkplain #release released}.
   *
   * @throws TaskRefusedException if they cannot be stored now
   * @throws RuntimeFailure.Invalid if the content does not have its hash
   */
  List<Path> acquire(List<CodeFile> files, Source source) {
    boolean complete = false;
    try {
      pin(files);
      var paths = new ArrayList<Path>();
      for (CodeFile file : files) {
        Path path = pathOf(file.hash());
        if (!isIntact(file, path)) {
          fetch(file, path, source);
        }
        Files.setLastModifiedTime(path, FileTime.from(Instant.now()));
        paths.add(path);
      }
      complete = true;
      return paths;
    } catch (IOException failed) {
      throw new TaskRefusedException(
          "the build cannot be stored in %s: %s; free disk space there"
              .formatted(
                  configured.map(Path::toString).orElse("the temporary directory"),
                  failed.getMessage()));
    } finally {
      if (!complete) {
        release(files);
      }
    }
  }

  synchronized void release(List<CodeFile> files) {
    files.forEach(pinned::remove);
  }

  /** Returns the next chunk of a stored file. */
  byte[] readChunk(CodeFile file, long offset) throws IOException {
    return CodeFile.readChunk(pathOf(file.hash()), offset);
  }

  private Path pathOf(String hash) throws IOException {
    return directory().resolve(hash + JAR);
  }

  private synchronized Path directory() throws IOException {
    if (directory == null) {
      Path opened =
          configured.isPresent()
              ? Files.createDirectories(configured.get())
              : TemporaryDirectory.create();
      for (Path file : list(opened)) {
        if (!file.toString().endsWith(JAR)) {
          // The remains of a transfer during which the node was killed.
          Files.deleteIfExists(file);
        }
      }
      directory = opened;
    }
    return directory;
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  /** Protects files from deletion, and deletes others until all of them fit. */
  private synchronized void pin(List<CodeFile> files) throws IOException {
    pinned.addAll(files);
    var sizes = new HashMap<String, Long>();
    pinned.forEach(file -> sizes.put(file.hash() + JAR, file.size()));
    long total = sizes.values().stream().mapToLong(Long::longValue).sum();
    if (total > maxBytes) {
      throw new TaskRefusedException(
          "the builds in use need %s bytes, more than %s %s; raise it, or wait until other programs have ended"
              .formatted(total, CodeSettings.MAX_STORE_BYTES, maxBytes));
    }
    var unused = new HashMap<Path, Long>();
    long room = reserve.roomOn(ServiceReserve.spaceAt(Files.createDirectories(directory())));
    for (Path file : list(directory())) {
      room += file.toFile().length();
      if (file.toString().endsWith(JAR) && !sizes.containsKey(String.valueOf(file.getFileName()))) {
        unused.put(file, file.toFile().lastModified());
      }
    }
    for (Path file :
        unused.keySet().stream().sorted(Comparator.comparing(unused::get).reversed()).toList()) {
      total += Files.size(file);
      if (total > Math.min(maxBytes, room)) {
        Files.delete(file);
        verified.remove(String.valueOf(file.getFileName()).replace(JAR, ""));
      }
    }
  }

  private boolean isIntact(CodeFile file, Path path) throws IOException {
    if (!Files.isRegularFile(path) || Files.size(path) != file.size()) {
      return false;
    }
    if (!verified.contains(file.hash()) && CodeFile.hashOf(path).equals(file.hash())) {
      verified.add(file.hash());
    }
    return verified.contains(file.hash());
  }

  private void fetch(CodeFile file, Path path, Source source) throws IOException {
    requireSpace(file, file.size());
    Path part = Files.createTempFile(directory(), "transfer-", ".part");
    try {
      if (!copy(file, source, part).equals(file.hash())) {
        throw new RuntimeFailure.Invalid(
            file.name()
                + " does not match its hash, so it has changed since the program started; start the program again");
      }
      Files.move(part, path, StandardCopyOption.ATOMIC_MOVE);
      verified.add(file.hash());
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private void requireSpace(CodeFile file, long bytes) throws IOException {
    DiskSpace disk = ServiceReserve.spaceAt(directory());
    if (reserve.roomOn(disk) < bytes) {
      throw new IOException(
          "%s needs %s bytes and a reserve of %s for services, but the disk has %s left"
              .formatted(file.name(), bytes, reserve.bytesOn(disk.total()), disk.usable()));
    }
  }

  /** Copies a file from its source, and returns the hash of the bytes received. */
  private String copy(CodeFile file, Source source, Path target) throws IOException {
    MessageDigest digest = CodeFile.newDigest();
    try (var out = new DigestOutputStream(Files.newOutputStream(target), digest)) {
      long offset = 0;
      while (offset < file.size()) {
        byte[] chunk = source.read(file, offset);
        if (chunk.length == 0) {
          break;
        }
        // Other transfers use the disk at the same time.
        requireSpace(file, file.size() - offset);
        out.write(chunk);
        offset += chunk.length;
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  /** Deletes a temporary directory. */
  synchronized void close() {
    if (directory != null && configured.isEmpty()) {
      TemporaryDirectory.delete(directory);
    }
  }
}

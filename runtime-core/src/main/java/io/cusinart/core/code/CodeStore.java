package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.TaskRefusedException;
import io.cusinart.core.storage.datadir.DiskSpace;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.storage.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link HashedFiles} of shipped builds on a worker's disk. The least recently used files are
 * deleted when the store or the disk is full. Thread-safe; methods block.
 */
final class CodeStore {
  private static final String JAR = ".jar";

  /** The source of a file's content. */
  interface Source {
    /** Returns the next bytes from this offset on; none at the end. */
    byte[] read(CodeFile file, long offset);

    /** Returns a source that reads a file from a local store instead, if that has it. */
    default Source preferring(HashedFiles local) {
      return (file, offset) -> {
        try {
          return local.isIntact(file)
              ? CodeFile.readChunk(local.pathOf(file), offset)
              : read(file, offset);
        } catch (IOException _) { // it was deleted meanwhile
          return read(file, offset);
        }
      };
    }
  }

  private final Optional<Path> configured;
  private final long maxBytes;
  private final ServiceReserve reserve;
  private final OwnJars ownJars;
  private final KnownHashes known = new KnownHashes();

  // Guarded by this object.
  private @Nullable Path directory;
  private @Nullable HashedFiles stored;

  /** Creates a store in a directory, or else in a temporary one. Creates no file yet. */
  CodeStore(Optional<Path> directory, long maxBytes, ServiceReserve reserve, OwnJars ownJars) {
    this.configured = directory;
    this.maxBytes = maxBytes;
    this.reserve = reserve;
    this.ownJars = ownJars;
  }

  /**
   * Returns the paths of the files after fetching the missing ones. They are not deleted until they
   * are {@linkplain #release released}.
   *
   * @throws TaskRefusedException if they cannot be stored now
   * @throws RuntimeFailure.Invalid if the content does not have its hash
   */
  List<Path> acquire(List<CodeFile> files, Source source) {
    return acquire(files, Map.of(), source);
  }

  /**
   * Like {@link #acquire(List, Source)}, with checksums by hash that identify the worker's own
   * jars.
   */
  List<Path> acquire(List<CodeFile> files, Map<String, String> checksums, Source source) {
    boolean complete = false;
    try {
      HashedFiles store = open();
      pin(store, files);
      var paths = new ArrayList<Path>();
      for (CodeFile file : files) {
        if (!store.isIntact(file)) {
          fetch(store, file, checksums.get(file.hash()), source);
        }
        store.recordUse(file);
        known.recordUse(file, store.pathOf(file));
        paths.add(Files.setLastModifiedTime(store.pathOf(file), FileTime.from(Instant.now())));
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

  /** Returns the hashes of the files of recent builds, by their checksums. */
  Map<String, String> knownHashes() {
    return known.byChecksum();
  }

  synchronized void release(List<CodeFile> files) {
    if (stored != null) {
      stored.release(files);
    }
  }

  /** Returns the next chunk of a stored file. */
  byte[] readChunk(CodeFile file, long offset) throws IOException {
    return CodeFile.readChunk(open().pathOf(file), offset);
  }

  private synchronized Path directory() throws IOException {
    if (directory == null) {
      directory = configured.isPresent() ? configured.get() : TemporaryDirectory.create();
      var _ = PrivateFiles.restrict(directory);
    }
    return directory;
  }

  private synchronized HashedFiles open() throws IOException {
    if (stored == null) {
      try (Stream<Path> files = Files.list(PrivateFiles.createDirectories(directory()))) {
        // The remains of a transfer during which the node was killed.
        files
            .filter(file -> file.toString().endsWith(HashedFiles.PART))
            .forEach(file -> file.toFile().delete());
      }
      stored = new HashedFiles(directory(), JAR, System::currentTimeMillis);
    }
    return stored;
  }

  /** Protects files from deletion, and deletes others until all of them fit. */
  private synchronized void pin(HashedFiles store, List<CodeFile> files) throws IOException {
    store.pin(files);
    long needed = store.pinnedBytesWith(List.of());
    if (needed > maxBytes) {
      throw new TaskRefusedException(
          "the builds in use need %s bytes, more than %s %s; raise it, or wait until other programs have ended"
              .formatted(needed, CodeSettings.MAX_STORE_BYTES, maxBytes));
    }
    long room = reserve.roomOn(ServiceReserve.spaceAt(PrivateFiles.createDirectories(directory())));
    long limit = Math.min(maxBytes, room + store.totalBytes());
    Map<String, Long> present = store.sizes();
    long missing =
        store.pinnedWith(List.of()).entrySet().stream()
            .filter(each -> !present.containsKey(each.getKey()))
            .mapToLong(Map.Entry::getValue)
            .sum();
    var _ = store.evictUntil(() -> store.totalBytes() + missing <= limit, List.of());
  }

  /** Programs that fetch the same file at the same time continue each other's part. */
  private void fetch(HashedFiles store, CodeFile file, @Nullable String checksum, Source source)
      throws IOException {
    long offset = 0;
    try {
      requireSpace(file, file.size());
      if (ownJars.copyTo(store, file, checksum)) {
        return;
      }
      do {
        // Other transfers use the disk at the same time.
        requireSpace(file, file.size() - offset);
        byte[] chunk = source.read(file, offset);
        if (chunk.length == 0 && file.size() > 0) {
          throw store.mismatch(file);
        }
        offset = store.write(file, offset, ByteBuffer.wrap(chunk), false);
      } while (offset < file.size());
    } finally {
      store.discardPart(file);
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

  /** Deletes a temporary directory. */
  synchronized void close() {
    if (directory != null && configured.isEmpty()) {
      TemporaryDirectory.delete(directory);
    }
  }
}

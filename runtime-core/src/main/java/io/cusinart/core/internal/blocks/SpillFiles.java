package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.internal.blocks.StoredValue.Chunk;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.storage.datadir.DiskSpace;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.storage.files.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files to which a node writes the results that do not fit into its heap, one for each value.
 * They are not forced to disk, because no result outlives the process. Thread-safe.
 *
 * <p>No {@code FileChannel} is used, because the interrupt of a cancelled task would close it.
 */
final class SpillFiles {

  private static final Logger LOG = LoggerFactory.getLogger(SpillFiles.class);
  private static final int BUFFER_BYTES = 64 * 1_024;

  /** The time for which a failed write is reported, unless a later one succeeds. */
  static final Duration FAILURE_LASTS = Duration.ofSeconds(30);

  private final Optional<Path> configured;
  private final long maxBytes;
  private final long minFreeBytes;
  private @Nullable Path directory;

  /** Null unless the latest write has failed. */
  private volatile @Nullable FailedWrite lastFailure;

  private record FailedWrite(String reason, long nanos) {}

  /**
   * Deletes the files that an earlier process has left.
   *
   * @param configured the directory; empty for a temporary one
   * @param minFreeBytes the space that must remain on its disk
   */
  SpillFiles(Optional<Path> configured, long maxBytes, long minFreeBytes) {
    this.configured = configured;
    this.maxBytes = maxBytes;
    this.minFreeBytes = minFreeBytes;
    configured.ifPresent(TemporaryDirectory::delete);
  }

  private synchronized Path directory() throws IOException {
    if (directory == null) {
      directory = configured.isPresent() ? configured.get() : TemporaryDirectory.create();
      var _ = PrivateFiles.restrict(directory);
    }
    return directory;
  }

  private File fileOf(StoredValue value) throws IOException {
    return directory().resolve(Long.toHexString(value.id)).toFile();
  }

  /**
   * Writes chunks to the end of a value's file, and sets their offsets and checksums.
   *
   * @param offset the bytes that the file has so far
   * @param totalBytes the bytes that all files have so far
   * @throws IOException also if a limit would be exceeded
   */
  void append(StoredValue value, List<Chunk> chunks, long offset, long totalBytes)
      throws IOException {
    try {
      requireRoom(totalBytes, chunks.stream().mapToLong(chunk -> chunk.length).sum());
      write(value, chunks, offset);
      lastFailure = null;
    } catch (IOException failed) {
      // The message of a FileSystemException may be only the path.
      String reason =
          failed instanceof FileSystemException ? failed.toString() : failed.getMessage();
      lastFailure = new FailedWrite(String.valueOf(reason), System.nanoTime());
      throw failed;
    }
  }

  private void write(StoredValue value, List<Chunk> chunks, long offset) throws IOException {
    try (var file = new RandomAccessFile(fileOf(value), "rw")) {
      file.seek(offset);
      var out = new BufferedOutputStream(new FileOutputStream(file.getFD()), BUFFER_BYTES);
      long next = offset;
      for (Chunk chunk : chunks) {
        Payload bytes = requireNonNull(chunk.bytes);
        out.write(bytes.array(), bytes.offset(), bytes.size());
        chunk.offset = next;
        chunk.checksum = checksumOf(bytes);
        next += chunk.length;
      }
      out.flush();
    }
  }

  private void requireRoom(long totalBytes, long moreBytes) throws IOException {
    if (totalBytes + moreBytes > maxBytes) {
      throw new IOException("they would take more than %s bytes there".formatted(maxBytes));
    }
    requireFreeSpace(PrivateFiles.createDirectories(directory()), moreBytes);
  }

  private void requireFreeSpace(Path place, long moreBytes) throws IOException {
    long free = DiskSpace.at(place).map(DiskSpace::usable).orElse(Long.MAX_VALUE);
    if (free - moreBytes < minFreeBytes) {
      throw new IOException(
          "%s has %s MiB free, and %s MiB must stay free"
              .formatted(place, free >> 20, minFreeBytes >> 20));
    }
  }

  /** Returns the reason why results cannot be written now, if any. Creates no file. May block. */
  Optional<String> findProblem(long nowNanos) {
    try {
      requireFreeSpace(
          configured.map(Path::getParent).orElse(Path.of(System.getProperty("java.io.tmpdir"))), 0);
    } catch (IOException full) {
      return Optional.of(String.valueOf(full.getMessage()));
    }
    return Optional.ofNullable(lastFailure)
        .filter(last -> nowNanos - last.nanos() < FAILURE_LASTS.toNanos())
        .map(FailedWrite::reason);
  }

  static int checksumOf(Payload bytes) {
    var crc = new CRC32C();
    crc.update(bytes.array(), bytes.offset(), bytes.size());
    return (int) crc.getValue();
  }

  /**
   * Returns the bytes of chunks, wherever they are.
   *
   * @throws IOException also if a chunk does not match its checksum
   */
  List<Payload> read(StoredValue value, List<Chunk> chunks) throws IOException {
    var all = new ArrayList<Payload>(chunks.size());
    for (Chunk chunk : chunks) {
      Payload bytes = chunk.bytes;
      if (bytes == null) {
        break;
      }
      all.add(bytes);
    }
    if (all.size() < chunks.size()) {
      try (var file = new RandomAccessFile(fileOf(value), "r")) {
        for (Chunk chunk : chunks.subList(all.size(), chunks.size())) {
          Payload bytes = chunk.bytes;
          all.add(bytes == null ? read(file, chunk) : bytes);
        }
      }
    }
    return all;
  }

  private static Payload read(RandomAccessFile file, Chunk chunk) throws IOException {
    byte[] array = new byte[chunk.length];
    file.seek(chunk.offset);
    file.readFully(array);
    var bytes = new Payload(array);
    if (checksumOf(bytes) != chunk.checksum) {
      throw new IOException("the bytes at offset " + chunk.offset + " do not match their checksum");
    }
    return bytes;
  }

  /** Deletes the file of a value, if it has one. */
  void delete(StoredValue value) {
    Path place = createdDirectory();
    try {
      if (place != null) {
        Files.deleteIfExists(fileOf(value).toPath());
      }
    } catch (IOException failed) {
      LOG.warn("A file of a shared result in [{}] could not be deleted", place, failed);
    }
  }

  private synchronized @Nullable Path createdDirectory() {
    return directory;
  }

  /** Deletes all files. */
  void close() {
    Optional.ofNullable(createdDirectory()).ifPresent(TemporaryDirectory::delete);
  }
}

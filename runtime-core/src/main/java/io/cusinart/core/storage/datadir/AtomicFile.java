package io.cusinart.core.storage.datadir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A small file that is replaced atomically and durably. The new contents are written to a temporary
 * file and forced to disk, the file is renamed, and its directory is forced to disk, since a power
 * failure could otherwise undo the rename (Pillai et al., "All File Systems Are Not Created Equal",
 * OSDI 2014). Each replacement takes two fsyncs. Not thread-safe.
 *
 * <p>If the last step fails, it is unknown which version a power failure would leave, and the
 * system may report success for another fsync although the data was lost. Further replacements are
 * therefore rejected.
 */
public final class AtomicFile {

  /** Suffix of the temporary file, which a crash may leave behind. */
  static final String TEMPORARY_SUFFIX = ".tmp";

  private static final String OWNER_ONLY = "rw-------";

  private final Path path;
  private final Path temporary;
  private final String permissions;
  private boolean uncertain;

  /** Creates an object for this path; the file need not exist. */
  public AtomicFile(Path path) {
    this(path, OWNER_ONLY);
  }

  private AtomicFile(Path path, String permissions) {
    this.permissions = permissions;
    this.path = path;
    this.temporary = path.resolveSibling(path.getFileName() + TEMPORARY_SUFFIX);
  }

  /** Returns an object for a file without secrets, whose permissions only the umask limits. */
  public static AtomicFile withDefaultPermissions(Path path) {
    return new AtomicFile(path, "rw-rw-rw-");
  }

  /** Returns the path of the file. */
  public Path path() {
    return path;
  }

  /**
   * Reads the contents as text; returns empty if the file does not exist. Users may have edited it.
   */
  public Optional<String> read() throws IOException {
    try {
      return Optional.of(Files.readString(path, StandardCharsets.UTF_8));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  /**
   * Replaces the contents. Blocks.
   *
   * @throws UncheckedIOException if that fails. The old contents remain, unless the message says
   *     that the result is unknown
   */
  public void replace(byte[] bytes) {
    if (uncertain) {
      throw new UncheckedIOException(
          new IOException(
              path + " could not be forced to disk earlier; check its disk and restart the node"));
    }
    // Opened first, since a failure to open it after the rename would leave the result unknown.
    try (FileChannel directory = FileChannel.open(directory(), StandardOpenOption.READ)) {
      write(bytes);
      uncertain = true;
      Files.move(
          temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      directory.force(true);
      uncertain = false;
    } catch (IOException failed) {
      if (uncertain) {
        throw new UncheckedIOException(
            "%s could not be forced to disk, so the change may be lost in a restart: %s"
                .formatted(path, reason(failed)),
            failed);
      }
      if (!(DiskFailure.lacksSpace(failed) && hasDurably(bytes))) {
        throw new UncheckedIOException(
            "%s cannot be written, nothing was changed: %s".formatted(temporary, reason(failed)),
            failed);
      }
    }
  }

  /** Returns whether the file has these contents already, so that a full disk does not matter. */
  private boolean hasDurably(byte[] bytes) {
    try {
      Files.deleteIfExists(temporary);
      force(directory());
      return Arrays.equals(Files.readAllBytes(path), bytes);
    } catch (IOException _) {
      return false;
    }
  }

  private String reason(IOException failed) {
    return DiskFailure.of(failed, directory()).text();
  }

  private Path directory() {
    return Objects.requireNonNull(path.toAbsolutePath().getParent());
  }

  /**
   * Removes a temporary file that a crash has left, since it may have other permissions or be a
   * link.
   */
  private void write(byte[] bytes) throws IOException {
    Files.deleteIfExists(temporary);
    try (FileChannel channel =
        FileChannel.open(
            temporary,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)))) {
      ByteBuffer left = ByteBuffer.wrap(bytes);
      while (left.hasRemaining()) {
        channel.write(left);
      }
      channel.force(true);
    }
  }

  /** Makes the names of the files in a directory durable. */
  static void force(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}

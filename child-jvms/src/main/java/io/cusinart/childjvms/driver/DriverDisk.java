package io.cusinart.childjvms.driver;

import io.cusinart.core.code.ServiceReserve;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.DiskSpace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the directories of drivers, and keeps their files from filling the worker's disk. */
final class DriverDisk {

  private static final Logger LOG = LoggerFactory.getLogger(DriverDisk.class);

  private final ServiceReserve reserve;
  private final Function<Path, DiskSpace> space;

  DriverDisk(ServiceReserve reserve) {
    this(reserve, ServiceReserve::spaceAt);
  }

  /** Creates a disk whose space a function reports. */
  DriverDisk(ServiceReserve reserve, Function<Path, DiskSpace> space) {
    this.reserve = reserve;
    this.space = space;
  }

  /** A refusal to use the reserve, or to exceed the limit for the files of programs. */
  static final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1L;

    NoSpaceException(String message) {
      super(message);
    }
  }

  /** Returns the free bytes beyond the reserve, which are negative if it is in use. */
  long roomIn(Path directory) {
    return reserve.roomOn(space.apply(directory));
  }

  /** Returns the bytes that stay free on the disk of a directory. */
  long reserveIn(Path directory) {
    return reserve.bytesOn(space.apply(directory).total());
  }

  /** Checks that these bytes fit into a directory without using the reserve. */
  void requireSpace(Path directory, long bytes) throws IOException {
    long room = roomIn(directory);
    if (room < bytes) {
      throw new NoSpaceException(
          "its disk is full (%s bytes are needed, and %s are left above a reserve of %s MiB for services); make room on the disk of %s, for example with `cusinart cancel --delete NAME` for ended programs"
              .formatted(bytes, Math.max(0, room), reserveIn(directory) >> 20, directory));
    }
  }

  /** Returns the reason for a failure in a directory and the remedy, as part of a sentence. */
  static String describe(Exception failed, Path directory) {
    return failed instanceof NoSpaceException
        ? String.valueOf(failed.getMessage())
        : DiskFailure.of(failed, directory).text();
  }

  /** Durably creates a directory with its parents, which only the worker's user can read. */
  static Path createDirectories(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDirectories(parent);
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      force(parent);
    }
    return directory;
  }

  /** Makes the content of a file, or the names in a directory, durable. */
  static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    } catch (AccessDeniedException | NoSuchFileException _) {
      // A program may delete its files or make them unreadable, and then they cannot be fetched.
    }
  }

  /**
   * Checks that a disk is neither broken nor read-only, and blocks while it hangs. Only the time of
   * a directory is written, so a disk that is merely full or busy passes.
   */
  static void requireWritable(Path directory) throws IOException {
    try {
      Files.setLastModifiedTime(createDirectories(directory), FileTime.from(Instant.now()));
    } catch (IOException failed) {
      DiskFailure.Kind kind = DiskFailure.of(failed, directory).kind();
      if (kind == DiskFailure.Kind.BROKEN || kind == DiskFailure.Kind.READ_ONLY) {
        throw failed;
      }
    }
  }

  /** Returns the entries of a directory; none if it is missing or cannot be read. */
  static List<Path> list(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IOException | UncheckedIOException failed) {
      LOG.warn("The directory [{}] cannot be read: [{}]", directory, failed.toString());
      return List.of();
    }
  }
}

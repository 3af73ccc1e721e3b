package io.cusinart.core.console;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Unix domain socket of a node's console, and the file permissions that restrict it to its
 * owner. Stateless.
 */
public final class ConsoleSocket {

  /** File name of the socket in the node's data directory. */
  public static final String NAME = "console.sock";

  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> GROUP_DIRECTORY =
      PosixFilePermissions.fromString("rwxrwx---");
  private static final Path OWN_PROCESS = Path.of("/proc/self");
  private static final Set<PosixFilePermission> SOCKET =
      PosixFilePermissions.fromString("rw-------");
  private static final int BACKLOG = 64;

  private ConsoleSocket() {}

  /** Returns the path of the console's socket in this data directory. */
  public static Path in(Path directory) {
    return in(directory, NAME);
  }

  /** Like {@link #in(Path)}, for a socket with another file name. */
  public static Path in(Path directory, String name) {
    return directory.toAbsolutePath().normalize().resolve(name);
  }

  /**
   * Creates the directory, or makes sure that only its owner can enter it. Blocks.
   *
   * @throws RuntimeFailure.Invalid if other users can enter the directory and it is not empty, or
   *     if its file system has no POSIX permissions
   */
  public static void prepare(Path directory) {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      throw new RuntimeFailure.Invalid(
          "the data directory %s needs a file system with POSIX permissions; on Windows, run the node in WSL 2"
              .formatted(directory));
    }
    try {
      Path parent = directory.toAbsolutePath().getParent();
      if (parent != null) {
        Files.createDirectories(parent);
      }
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(DIRECTORY));
    } catch (FileAlreadyExistsException _) {
      restrictToOwner(directory);
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "the data directory %s cannot be created (%s); choose another"
              .formatted(directory, failed),
          failed);
    }
  }

  /**
   * Restricts an empty directory to its owner. A directory with files in it is rejected instead,
   * because other users may need access to them.
   */
  private static void restrictToOwner(Path directory) {
    try {
      PosixFileAttributes found = Files.readAttributes(directory, PosixFileAttributes.class);
      if (!found.isDirectory()) {
        throw new RuntimeFailure.Invalid(directory + " is not a directory; choose another");
      }
      if (DIRECTORY.containsAll(found.permissions()) || isProvidedForGroup(found)) {
        return;
      }
      try (Stream<Path> entries = Files.list(directory)) {
        if (entries.findAny().isPresent()) {
          throw new RuntimeFailure.Invalid(
              "other users may enter the data directory %s (%s); run chmod 700 on it, or choose another"
                  .formatted(directory, PosixFilePermissions.toString(found.permissions())));
        }
      }
      Files.setPosixFilePermissions(directory, DIRECTORY);
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "the data directory %s cannot be used (%s); choose another".formatted(directory, failed),
          failed);
    }
  }

  /**
   * Tests if the directory belongs to another user and is open to its group only, as a Kubernetes
   * volume is (owner root, group of the pod). This process cannot change the permissions of such a
   * directory; those of the socket keep the group out.
   */
  private static boolean isProvidedForGroup(PosixFileAttributes directory) throws IOException {
    return Files.exists(OWN_PROCESS)
        && !directory.owner().equals(Files.getOwner(OWN_PROCESS))
        && GROUP_DIRECTORY.containsAll(directory.permissions());
  }

  /**
   * Binds the socket and listens. Removes the socket file of a node that was killed, but never one
   * that still accepts connections, nor a file of another kind. Blocks briefly.
   */
  static ServerSocketChannel listen(Path socket) throws IOException {
    removeStaleSocket(socket);
    ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try (var alias = SocketAlias.of(socket)) {
      channel.bind(alias.address(), BACKLOG);
      // Until this call, only the permissions of the directory keep other users out.
      Files.setPosixFilePermissions(socket, SOCKET);
      return channel;
    } catch (IOException | RuntimeException failed) {
      channel.close();
      throw failed;
    }
  }

  private static void removeStaleSocket(Path socket) throws IOException {
    Optional<BasicFileAttributes> found = readAttributes(socket);
    if (found.isEmpty()) {
      return;
    }
    if (!found.get().isOther()) {
      throw new RuntimeFailure.Invalid(
          "%s is not a socket but %s; remove it"
              .formatted(socket, found.get().isSymbolicLink() ? "a symbolic link" : "a file"));
    }
    if (acceptsConnections(socket)) {
      throw new RuntimeFailure.Invalid(
          "another node listens at %s; give each node its own data directory".formatted(socket));
    }
    Files.deleteIfExists(socket);
  }

  /**
   * Returns the attributes of the file at this path without following links, or empty if there is
   * none.
   */
  static Optional<BasicFileAttributes> readAttributes(Path path) throws IOException {
    try {
      return Optional.of(
          Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  /** Connects to the socket with this absolute path. */
  static SocketChannel connect(Path socket) throws IOException {
    try (var alias = SocketAlias.of(socket)) {
      return SocketChannel.open(alias.address());
    }
  }

  private static boolean acceptsConnections(Path socket) throws IOException {
    SocketAlias alias = SocketAlias.of(socket);
    try (alias;
        SocketChannel probe = SocketChannel.open(alias.address())) {
      return probe.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }
}

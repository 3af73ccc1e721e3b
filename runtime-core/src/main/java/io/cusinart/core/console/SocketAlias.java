package io.cusinart.core.console;

import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * An address for binding or connecting to a Unix domain socket with a path of any length. If the
 * path does not fit into {@code sockaddr_un}, the address leads through a symbolic link in a
 * private temporary directory, which exists until the alias is closed. Not thread-safe.
 */
final class SocketAlias implements AutoCloseable {

  static final int MAX_PATH_BYTES = TemporaryDirectory.MAX_SOCKET_PATH_BYTES;

  private final Path path;
  private final List<Path> temporary;

  private SocketAlias(Path path, List<Path> temporary) {
    this.path = path;
    this.temporary = temporary;
  }

  /** Creates an alias of the socket with this absolute path. */
  static SocketAlias of(Path socket) throws IOException {
    if (bytesOf(socket) <= MAX_PATH_BYTES) {
      return new SocketAlias(socket, List.of());
    }
    try {
      return linkIn(TemporaryDirectory.createForSocket("d/console.sock".length()), socket);
    } catch (IOException failed) {
      throw new IOException(
          "a path of more than %d bytes needs a link in a temporary directory, which cannot be created: %s"
              .formatted(MAX_PATH_BYTES, failed),
          failed);
    }
  }

  private static SocketAlias linkIn(Path directory, Path socket) throws IOException {
    Path link = directory.resolve("d");
    try {
      Files.createSymbolicLink(link, Objects.requireNonNull(socket.getParent()));
    } catch (IOException failed) {
      TemporaryDirectory.delete(directory);
      throw failed;
    }
    return new SocketAlias(link.resolve(socket.getFileName()), List.of(link, directory));
  }

  private static int bytesOf(Path path) {
    return path.toString().getBytes(StandardCharsets.UTF_8).length;
  }

  UnixDomainSocketAddress address() {
    return UnixDomainSocketAddress.of(path);
  }

  /** Removes the link. Sockets that were bound or connected through it stay open. */
  @Override
  public void close() {
    temporary.forEach(each -> each.toFile().delete());
  }
}

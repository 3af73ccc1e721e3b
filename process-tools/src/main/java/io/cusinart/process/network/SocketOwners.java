package io.cusinart.process.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Finds the process that owns a local socket, using {@code /proc} of Linux. */
final class SocketOwners {

  private static final int LOCAL_ADDRESS = 1;
  private static final int REMOTE_ADDRESS = 2;
  private static final int INODE = 9;

  private SocketOwners() {}

  static boolean isAvailable() {
    return Files.isReadable(Path.of("/proc/self/net/tcp"));
  }

  /**
   * Returns the process that owns the TCP socket with this local port, or empty if none of the
   * given processes does.
   *
   * @param port the local port of a connected socket
   * @param remotePort the port at its other end; sockets to other ports may share the local one
   */
  static OptionalLong ownerOf(int port, int remotePort, Collection<Long> processes) {
    Optional<String> inode = inodeOf(port, remotePort);
    // This process holds both sockets of each relayed connection, so it is searched last.
    long self = ProcessHandle.current().pid();
    return inode.isEmpty()
        ? OptionalLong.empty()
        : processes.stream()
            .sorted(Comparator.comparing(process -> process == self))
            .mapToLong(Long::longValue)
            .filter(process -> owns(process, "socket:[" + inode.get() + "]"))
            .findFirst();
  }

  private static Optional<String> inodeOf(int port, int remotePort) {
    String suffix = String.format(Locale.ROOT, ":%04X", port);
    String remoteSuffix = String.format(Locale.ROOT, ":%04X", remotePort);
    // The sockets of a JVM are usually in the first table, and each table is slow to read.
    return Stream.of("/proc/self/net/tcp6", "/proc/self/net/tcp")
        .flatMap(SocketOwners::lines)
        .filter(line -> line.contains(suffix))
        .map(line -> line.strip().split("\\s+", -1))
        .filter(fields -> fields.length > INODE && fields[LOCAL_ADDRESS].endsWith(suffix))
        .filter(fields -> fields[REMOTE_ADDRESS].endsWith(remoteSuffix))
        .map(fields -> fields[INODE])
        .filter(inode -> !inode.equals("0"))
        .findFirst();
  }

  @SuppressWarnings("StreamResourceLeak") // Stream.flatMap closes it.
  private static Stream<String> lines(String file) {
    try {
      return Files.lines(Path.of(file));
    } catch (IOException none) {
      return Stream.empty(); // the machine has no IPv6
    }
  }

  private static boolean owns(long process, String socket) {
    try (Stream<Path> open = Files.list(Path.of("/proc", Long.toString(process), "fd"))) {
      return open.anyMatch(each -> pointsTo(each, socket));
    } catch (IOException gone) {
      return false; // the process has ended
    }
  }

  private static boolean pointsTo(Path link, String socket) {
    try {
      return Files.readSymbolicLink(link).toString().equals(socket);
    } catch (IOException closed) {
      return false; // the file descriptor was closed meanwhile
    }
  }
}

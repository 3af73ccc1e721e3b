package io.cusinart.core.transport.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the owners of TCP sockets from the tables that Linux keeps in {@code /proc}. Stateless. A
 * read blocks for a few milliseconds, and longer on a machine with thousands of connections.
 */
final class SocketTable {

  /** The sockets of a JVM are usually in the first one, which a kernel without IPv6 lacks. */
  private static final List<Path> TABLES =
      Stream.of("/proc/self/net/tcp6", "/proc/self/net/tcp")
          .map(Path::of)
          .filter(Files::exists)
          .toList();

  /** The kernel may skip a row if other sockets are closed while a table is read. */
  private static final int MAX_READS = 3;

  private static final int HEX_DIGITS_OF_PORT = 4;
  private static final int HEX_DIGITS_OF_WORD = 8;

  /** The addresses of a socket and of its peer. */
  record Ends(SocketAddress local, SocketAddress remote) {}

  /**
   * A socket.
   *
   * @param isOpen whether a process still has it; if not, its user ID is meaningless
   */
  record Row(InetSocketAddress local, InetSocketAddress remote, long userId, boolean isOpen) {

    /** Parses a line such as {@code 0: 0100007F:1B58 00000000:0000 0A 0:0 0:0 0 1000 0 4711}. */
    static Row parse(String line) {
      String[] fields = line.strip().split(" +", -1);
      return new Row(
          parseAddress(fields[1]),
          parseAddress(fields[2]),
          Long.parseLong(fields[7]),
          !fields[9].equals("0"));
    }

    Ends ends() {
      return new Ends(local, remote);
    }

    Account account() {
      return isOpen ? UserNamespace.OWN.accountOf(userId) : Account.Unknown.CLOSED;
    }
  }

  private SocketTable() {}

  static boolean isAvailable() {
    return !TABLES.isEmpty();
  }

  /** Tests if the tables show a socket of this process under its account. Blocks the first time. */
  static boolean identifiesOwner() {
    return OwnSocket.IS_IDENTIFIED;
  }

  /** Holds the result of the one lookup of this process. */
  private static final class OwnSocket {
    static final boolean IS_IDENTIFIED = isAvailable() && lookUp();

    private static boolean lookUp() {
      try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        var own = new Account.Known(ownUserId());
        int port = socket.getLocalPort();
        for (int i = 0; i < MAX_READS * TABLES.size(); i++) {
          Path table = TABLES.get(i % TABLES.size());
          if (!lines(table, line -> isListener(line, port, own), 1).isEmpty()) {
            return true;
          }
        }
        return false;
      } catch (IOException | UncheckedIOException _) {
        return false;
      }
    }

    private static boolean isListener(String line, int port, Account owner) {
      return localPort(line) == port && Row.parse(line).account().equals(owner);
    }
  }

  /** Returns the user ID that the sockets of this process have. */
  static long ownUserId() {
    return lines(Path.of("/proc/self/status"), line -> line.startsWith("Uid:"), 1).stream()
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf('\t') + 1)))
        .sum();
  }

  /**
   * Returns the accounts of those sockets that are in the tables.
   *
   * @throws UncheckedIOException if a table cannot be read
   */
  static Map<Ends, Account> ownersOf(Set<Ends> sockets) {
    var missing = new HashSet<>(sockets);
    var owners = new HashMap<Ends, Account>();
    for (int i = 0; i < MAX_READS * TABLES.size() && !missing.isEmpty(); i++) {
      Set<Integer> ports =
          missing.stream()
              .map(each -> ((InetSocketAddress) each.local()).getPort())
              .collect(Collectors.toSet());
      Predicate<String> isWanted =
          line -> ports.contains(localPort(line)) && missing.contains(Row.parse(line).ends());
      for (String line : lines(TABLES.get(i % TABLES.size()), isWanted, missing.size())) {
        Row row = Row.parse(line);
        if (missing.remove(row.ends())) {
          owners.put(row.ends(), row.account());
        }
      }
    }
    return owners;
  }

  /** Returns the sockets that listen at these ports, on any address. */
  static Stream<Row> listenersAt(Set<Integer> ports) {
    return TABLES.stream()
        .flatMap(
            table -> lines(table, line -> ports.contains(localPort(line)), Long.MAX_VALUE).stream())
        .map(Row::parse)
        .filter(row -> row.remote().getPort() == 0);
  }

  private static List<String> lines(Path file, Predicate<String> isWanted, long limit) {
    try (Stream<String> lines = Files.lines(file, ISO_8859_1)) {
      return lines.filter(isWanted).limit(limit).toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the port after the second colon, without splitting the line; -1 for the heading. */
  private static int localPort(String line) {
    int start = line.indexOf(':', line.indexOf(':') + 1) + 1;
    return start == 0 ? -1 : HexFormat.fromHexDigits(line, start, start + HEX_DIGITS_OF_PORT);
  }

  /** Parses an address, which the kernel prints as words in the byte order of the processor. */
  private static InetSocketAddress parseAddress(String text) {
    int colon = text.indexOf(':');
    ByteBuffer host = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int i = 0; i < colon; i += HEX_DIGITS_OF_WORD) {
      host.putInt(HexFormat.fromHexDigits(text, i, i + HEX_DIGITS_OF_WORD));
    }
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(host.array()),
          HexFormat.fromHexDigits(text, colon + 1, text.length()));
    } catch (UnknownHostException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }
}

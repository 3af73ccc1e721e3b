package io.cusinart.benchmarks.scale;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the TCP statistics of Linux from {@code /proc}. Stateless. */
final class TcpStatistics {

  private static final Path NET = Path.of("/proc/net");

  // Columns of /proc/net/tcp.
  private static final int STATE = 3;
  private static final int INODE = 9;

  private static final String ESTABLISHED = "01";

  private TcpStatistics() {}

  /** Returns the segments with data that this machine has sent, without retransmissions. */
  static long segmentsSent() throws IOException {
    return parseCounter(Files.readAllLines(NET.resolve("netstat")), "TcpExt:", "TCPOrigDataSent");
  }

  /** Returns the connections that this machine has accepted. */
  static long connectionsAccepted() throws IOException {
    return parseCounter(Files.readAllLines(NET.resolve("snmp")), "Tcp:", "PassiveOpens");
  }

  /** Finds a counter in a file in which each group has a line of names and a line of values. */
  static long parseCounter(List<String> lines, String group, String name) {
    List<List<String>> rows =
        lines.stream().filter(line -> line.startsWith(group)).map(TcpStatistics::words).toList();
    int column = rows.size() == 2 ? rows.getFirst().indexOf(name) : -1;
    if (column < 0) {
      throw new MeasurementFailure("the kernel has no counter " + name + " in " + NET);
    }
    return Long.parseLong(rows.getLast().get(column));
  }

  /** Returns the number of established connections of each of these processes, added up. */
  static long countEstablished(Collection<Long> pids) throws IOException {
    var files = new HashSet<String>();
    for (long pid : pids) {
      addOpenFiles(pid, files);
    }
    long count = 0;
    for (Path table : List.of(NET.resolve("tcp"), NET.resolve("tcp6"))) {
      if (Files.exists(table)) {
        count += countEstablished(Files.readAllLines(table), files);
      }
    }
    return count;
  }

  /** Counts the established sockets in a socket table that are among these open files. */
  static long countEstablished(List<String> table, Set<String> files) {
    return table.stream()
        .map(TcpStatistics::words)
        .filter(row -> row.get(STATE).equals(ESTABLISHED))
        .filter(row -> files.contains("socket:[" + row.get(INODE) + "]"))
        .count();
  }

  private static void addOpenFiles(long pid, Set<String> files) throws IOException {
    try (Stream<Path> links = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
      for (Path link : links.toList()) {
        try {
          files.add(Files.readSymbolicLink(link).toString());
        } catch (NoSuchFileException _) {
          // The file was closed after the listing.
        }
      }
    }
  }

  private static List<String> words(String line) {
    return List.of(line.strip().split(" +", -1));
  }
}

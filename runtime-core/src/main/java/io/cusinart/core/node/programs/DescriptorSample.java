package io.cusinart.core.node.programs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The targets of this process's file descriptors, estimated from a sample. Immutable.
 *
 * @param accepted the connections that were accepted at the ports of this process
 * @param target the commonest path or kind among the other descriptors; empty if unknown
 * @param complete false if accepted connections could not be told from other descriptors
 */
record DescriptorSample(long accepted, String target, boolean complete) {
  static final DescriptorSample NONE = new DescriptorSample(0, "", false);

  private static final Path PROC = Path.of("/proc/self");
  private static final int SIZE = 1_024;
  private static final Pattern SPACES = Pattern.compile(" +");

  // The columns of /proc/net/tcp, and its state of a listening socket.
  private static final int ADDRESS = 1;
  private static final int STATE = 3;
  private static final int INODE = 9;
  private static final String LISTEN = "0A";

  /** Samples the descriptors below a limit. The result is incomplete if none is free. */
  static DescriptorSample take(long limit) {
    long step = Math.ceilDiv(limit, SIZE);
    var random = new SplittableRandom(limit);
    var targets = new ArrayList<String>();
    for (long first = 0; first < limit; first += step) {
      try {
        targets.add(
            Files.readSymbolicLink(PROC.resolve("fd/" + (first + random.nextLong(step))))
                .toString());
      } catch (IOException _) {
        // This descriptor is not open.
      }
    }
    int open = targets.size();
    try {
      targets.removeAll(findAccepted(Set.copyOf(targets)));
      return new DescriptorSample(step * (open - targets.size()), commonestOf(targets), open > 0);
    } catch (IOException | UncheckedIOException _) {
      return new DescriptorSample(0, commonestOf(targets), false);
    }
  }

  /** Returns the sockets whose local port has a listener. The kernel lists listeners first. */
  private static Set<String> findAccepted(Set<String> targets) throws IOException {
    var ports = new HashSet<String>();
    var accepted = new HashSet<String>();
    for (String table : List.of("net/tcp", "net/tcp6")) {
      try (Stream<String> lines = Files.lines(PROC.resolve(table))) {
        lines
            .skip(1)
            .map(line -> SPACES.split(line.strip(), -1))
            .forEach(row -> {
              String port = row[ADDRESS].substring(row[ADDRESS].indexOf(':'));
              String target = "socket:[" + row[INODE] + "]";
              if (row[STATE].equals(LISTEN)) {
                ports.add(port);
              } else if (ports.contains(port) && targets.contains(target)) {
                accepted.add(target);
              }
            });
      } catch (NoSuchFileException _) {
        // The system lacks this version of IP.
      }
    }
    return accepted;
  }

  /** Returns the commonest kind; for files, the longest path or folder that most of them have. */
  static String commonestOf(List<String> targets) {
    Map<String, Long> counts =
        targets.stream()
            .flatMap(DescriptorSample::groupsOf)
            .collect(Collectors.groupingBy(each -> each, TreeMap::new, Collectors.counting()));
    long most = counts.values().stream().max(Long::compare).orElse(0L);
    boolean files = counts.getOrDefault("/*", 0L) == most;
    return counts.entrySet().stream()
        .filter(each -> each.getKey().startsWith("/") == files)
        .filter(each -> files ? 2 * each.getValue() > most : each.getValue() == most)
        .map(Map.Entry::getKey)
        .max(Comparator.comparingInt(each -> each.replace("*", "").length()))
        .orElse("");
  }

  private static Stream<String> groupsOf(String target) {
    if (!target.startsWith("/")) {
      return Stream.of(target.replaceFirst(":\\[[0-9]+]$", "s"));
    }
    return Stream.concat(
        Stream.of(target),
        IntStream.range(0, target.length())
            .filter(at -> target.charAt(at) == '/')
            .mapToObj(at -> target.substring(0, at) + "/*"));
  }
}

package io.cusinart.cli.up;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Recognizes a process that cannot accept a connection because it has no file descriptor left. Such
 * a node does not hang, and a leak usually affects all nodes at once, so killing them would lose
 * the replicated state. {@code supervisor.sh} has the same rule. Stateless.
 */
final class DescriptorShortage {

  private static final Pattern LIMIT = Pattern.compile("Max open files +(\\d{1,18})");
  private static final Pattern STOPPED = Pattern.compile("State:\\s+[Tt]");

  /** The kernel assigns the lowest free number, so only the highest ones need to be checked. */
  private static final int CHECKED = 16;

  private DescriptorShortage() {}

  /**
   * Tests if a process runs, and uses most of its last descriptors. False without {@code /proc}.
   */
  static boolean affects(long pid) {
    Path process = Path.of("/proc", Long.toString(pid));
    try {
      Matcher found = LIMIT.matcher(Files.readString(process.resolve("limits")));
      if (!found.find() || STOPPED.matcher(Files.readString(process.resolve("status"))).find()) {
        return false;
      }
      long limit = Long.parseLong(found.group(1));
      long used =
          LongStream.range(limit - CHECKED, limit)
              .filter(number -> Files.isSymbolicLink(process.resolve("fd/" + number)))
              .count();
      return used > CHECKED / 2;
    } catch (IOException _) {
      return false;
    }
  }
}

package io.cusinart.core.serialization.exceptions;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the line of a user's program in a stack trace. The frames are text, as {@link
 * StackTraceElement#toString} returns it, because they may come from another process. Stateless.
 */
public final class ProgramLines {

  /**
   * The JDK, the runtime and its libraries. Classes directly in the core's package are entry points
   * and tests, which count as programs.
   */
  private static final Pattern FOREIGN =
      Pattern.compile(
          "(javax?|jdk|sun|scala|picocli|ch\\.qos|io\\.(netty|vertx|micrometer|prometheus))\\."
              + "|org\\.(apache\\.pekko|agrona|HdrHistogram|slf4j)\\."
              + "|com\\.(sun|esotericsoftware|fasterxml|google\\.protobuf|typesafe)\\."
              + "|io\\.cusinart\\.(?!samples\\.|core\\.[A-Z])|[^(]*\\$\\$Lambda");

  private static final Pattern LOADER_AND_MODULE = Pattern.compile("^[^(]*/(?!0x)");
  private static final String FRAME_PREFIX = "\tat ";

  private ProgramLines() {}

  /** Returns the innermost frame of the program, such as {@code Shop.price(Shop.java:17)}. */
  public static Optional<String> find(List<String> frames) {
    return select(
        frames.stream()
            .map(frame -> LOADER_AND_MODULE.matcher(frame).replaceFirst(""))
            .filter(frame -> !FOREIGN.matcher(frame).lookingAt())
            .toList());
  }

  /**
   * Selects the program's line from the frames that belong neither to the JDK nor to the runtime.
   * The runtime calls the user's code, which calls libraries in other packages.
   */
  public static Optional<String> select(List<String> candidates) {
    return candidates.stream()
        .filter(each -> rootOf(each).equals(rootOf(candidates.getLast())))
        .findFirst();
  }

  /** Returns the innermost frame of the program in a printed exception, without its causes. */
  public static Optional<String> findInTrace(String trace) {
    return find(
        trace
            .lines()
            .dropWhile(line -> !line.startsWith(FRAME_PREFIX))
            .takeWhile(line -> line.startsWith(FRAME_PREFIX))
            .map(line -> line.substring(FRAME_PREFIX.length()))
            .toList());
  }

  /** Returns frames as the lines of a printed exception. */
  public static String toTrace(String header, List<String> frames) {
    var trace = new StringBuilder(header).append('\n');
    frames.forEach(frame -> trace.append(FRAME_PREFIX).append(frame).append('\n'));
    return trace.toString();
  }

  /** Returns up to two leading parts of a frame's package. */
  private static List<String> rootOf(String frame) {
    List<String> parts = List.of(frame.split("\\(", 2)[0].split("\\.", -1));
    return parts.subList(0, Math.clamp(parts.size() - 2L, 0, 2));
  }
}

package io.cusinart.core.internal.exceptions;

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
          "(java|jdk|sun|scala|picocli|ch\\.qos|io\\.(netty|vertx)|org\\.(apache\\.pekko|slf4j))\\."
              + "|com\\.(sun|esotericsoftware|fasterxml|typesafe)\\."
              + "|io\\.cusinart\\.(?!samples\\.|core\\.[A-Z])|[^(]*\\$\\$Lambda");

  private static final Pattern LOADER_AND_MODULE = Pattern.compile("^[^(]*/(?!0x)");
  private static final Pattern ROOT_PACKAGE = Pattern.compile("^((?:[a-z][^.(]*\\.){0,2}).*");
  private static final String FRAME_PREFIX = "\tat ";

  private ProgramLines() {}

  /**
   * Returns the innermost frame of the program, such as {@code Shop.price(Shop.java:17)}. The
   * outermost frame that belongs neither to the JDK nor to the runtime tells the program's package,
   * so that the frames of the libraries that it calls are skipped.
   */
  public static Optional<String> find(List<String> frames) {
    List<String> candidates =
        frames.stream()
            .map(frame -> LOADER_AND_MODULE.matcher(frame).replaceFirst(""))
            .filter(frame -> !FOREIGN.matcher(frame).lookingAt())
            .toList();
    return candidates.stream()
        .filter(frame -> rootPackageOf(frame).equals(rootPackageOf(candidates.getLast())))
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

  private static String rootPackageOf(String frame) {
    return ROOT_PACKAGE.matcher(frame).replaceFirst("$1");
  }
}

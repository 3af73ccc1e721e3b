package io.cusinart.core.internal.code;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the line of a stack that its user has most likely written. Pure. */
public final class UserFrames {
  private static final Pattern JDK = Pattern.compile("(java|javax|jdk|sun|com\\.sun)\\..*");
  private static final Pattern PRINTED =
      Pattern.compile("\\bat (?:\\S*/)?([^\\s/(]+\\([^)\\n]*\\))");

  private UserFrames() {}

  static String format(StackTraceElement frame) {
    return "%s.%s(%s%s)"
        .formatted(
            frame.getClassName(),
            frame.getMethodName(),
            Objects.requireNonNullElse(frame.getFileName(), "Unknown Source"),
            frame.getLineNumber() > 0 ? ":" + frame.getLineNumber() : "");
  }

  /** Returns the user's line; empty if the stack has only frames of the JDK and the runtime. */
  public static Optional<String> lineOf(StackTraceElement[] stack) {
    return select(Arrays.stream(stack).map(UserFrames::format));
  }

  /** Returns the user's line in a printed stack trace, without regard to its causes. */
  public static Optional<String> lineOf(String printed) {
    return select(
        PRINTED.matcher(printed.split("Caused by", 2)[0]).results().map(each -> each.group(1)));
  }

  /** The runtime calls the user's code, which calls libraries in other packages. */
  private static Optional<String> select(Stream<String> frames) {
    List<String> foreign =
        frames
            .filter(each -> !JDK.matcher(each).matches() && !BuildClassLoader.belongsToNode(each))
            .filter(each -> !each.contains("$$Lambda"))
            .toList();
    return foreign.stream()
        .filter(each -> rootOf(each).equals(rootOf(foreign.getLast())))
        .findFirst();
  }

  /** Returns up to two leading parts of a frame's package. */
  private static List<String> rootOf(String frame) {
    List<String> parts = List.of(frame.substring(0, frame.indexOf('(')).split("\\.", -1));
    return parts.subList(0, Math.clamp(parts.size() - 2L, 0, 2));
  }
}

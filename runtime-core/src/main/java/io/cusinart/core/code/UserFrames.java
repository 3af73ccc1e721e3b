package io.cusinart.core.code;

import io.cusinart.core.serialization.exceptions.ProgramLines;
import java.util.Arrays;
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

  /** Libraries of the runtime count too, because a build may have its own copy of them. */
  private static Optional<String> select(Stream<String> frames) {
    return ProgramLines.select(
        frames
            .filter(each -> !JDK.matcher(each).matches() && !BuildClassLoader.belongsToNode(each))
            .filter(each -> !each.contains("$$Lambda"))
            .toList());
  }
}

package io.cusinart.cli.hosts;

import io.cusinart.api.internal.ControlCharacters;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Finds the reason in the output of a JVM that has failed on a host. Pure. */
final class JvmFailure {

  private static final int MAX_LINES = 3;
  private static final int MAX_CHARS = 1_000;

  private static final Predicate<String> NOTICE =
      Pattern.compile("^(cusinart: creating AOT caches|supervisor: |(NOTE: )?Picked up |\\s*$)")
          .asPredicate();
  private static final Predicate<String> TRACE_START =
      Pattern.compile("^(Exception in thread |[\\w.$]+(Exception|Error)(: |$))").asPredicate();

  private JvmFailure() {}

  /** Returns the reason if a step has reported a failed JVM. */
  static Optional<String> reportedIn(HostFacts step) {
    return Optional.of(step.text("failed-jvm"))
        .filter(encoded -> !encoded.isEmpty())
        .map(encoded ->
            reasonIn(new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8)));
  }

  /** Returns the reason as one line. */
  static String reasonIn(String output) {
    List<String> lines = output.lines().filter(NOTICE.negate()).toList();
    String reason =
        String.join("; ", lines.isEmpty() ? lastOf(output.lines().toList(), 1) : select(lines));
    return ControlCharacters.toLine(reason.substring(0, Math.min(reason.length(), MAX_CHARS)))
        .replaceAll(" +", " ")
        .strip();
  }

  /**
   * Prefers the command's own error, then the head of a crash report, then the first line and the
   * root cause of a stack trace at the end.
   */
  private static List<String> select(List<String> lines) {
    List<String> own = startingWith("cusinart", lines);
    if (!own.isEmpty()) {
      return lastOf(own, 1);
    }
    List<String> crash = startingWith("# ", lines);
    if (!crash.isEmpty()) {
      return crash.stream().limit(2).map(line -> line.substring(2)).toList();
    }
    Optional<String> start = lines.reversed().stream().filter(TRACE_START).findFirst();
    if (start.isEmpty() || !lines.getLast().startsWith("\t")) {
      return lastOf(lines.stream().filter(line -> !line.startsWith("\t")).toList(), MAX_LINES);
    }
    List<String> causes =
        startingWith("Caused by: ", lines.subList(lines.lastIndexOf(start.get()), lines.size()));
    return causes.isEmpty() ? List.of(start.get()) : List.of(start.get(), causes.getLast());
  }

  private static List<String> startingWith(String prefix, List<String> lines) {
    return lines.stream().filter(line -> line.startsWith(prefix)).toList();
  }

  private static List<String> lastOf(List<String> lines, int count) {
    return lines.subList(Math.max(0, lines.size() - count), lines.size());
  }
}

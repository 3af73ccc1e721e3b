package io.cusinart.childjvms.isolation;

import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.submission.placement.FailureKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The end of a child JVM, as the failure of its task. Immutable.
 *
 * @param type the error of the JDK that stands for it
 * @param external whether a signal has ended the child, so that its task may be repeated
 */
record ChildExit(Class<? extends Error> type, String text, boolean external) {
  private static final int SIGNAL_BASE = 128;

  /** The exit status after SIGINT. */
  static final int INTERRUPTED = SIGNAL_BASE + 2;

  private static final Map<Integer, String> SIGNALS =
      Map.of(1, "SIGHUP", 2, "SIGINT", 9, "SIGKILL", 15, "SIGTERM");
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final int MAX_REPORT_LINES = 30;
  private static final Pattern CAUSE =
      Pattern.compile("# +(SIG\\w+|Internal Error|There is insufficient memory|[A-Za-z]  .*)");

  /** Describes an exit status and the crash report, if there is one. */
  static ChildExit of(int status, long heapBytes, Optional<Path> report) {
    if (status == ChildErrorHandler.OUT_OF_MEMORY) {
      return new ChildExit(OutOfMemoryError.class, "Java heap space" + adviceOn(heapBytes), false);
    }
    String signal = SIGNALS.get(status - SIGNAL_BASE);
    String text =
        report
            .map(file -> "has crashed%s; its report is %s".formatted(causeIn(file), file))
            .orElse(
                signal == null
                    ? "has exited with status %s, and has left no crash report".formatted(status)
                    : "was ended by %s, perhaps because its machine lacks memory"
                        .formatted(signal));
    return new ChildExit(
        VirtualMachineError.class, "the child JVM " + text, report.isEmpty() && signal != null);
  }

  /** Returns the signal and the problematic frame in the head of a report. */
  private static String causeIn(Path report) {
    try (Stream<String> lines = Files.lines(report, StandardCharsets.ISO_8859_1)) {
      String cause =
          lines
              .limit(MAX_REPORT_LINES)
              .map(CAUSE::matcher)
              .filter(Matcher::lookingAt)
              .map(each -> each.group(1).replaceAll(" +", " "))
              .collect(Collectors.joining(" in "));
      return cause.isEmpty() ? "" : " with " + cause;
    } catch (IOException | UncheckedIOException _) {
      return "";
    }
  }

  /** Returns the reply with the size of the heap added, if it is an {@link OutOfMemoryError}. */
  static Optional<Reply> explainOutOfMemory(Reply reply, long heapBytes) {
    if (reply instanceof Reply.WithWrites(Reply inner, StateToken writes)) {
      return explainOutOfMemory(inner, heapBytes).map(each -> Reply.WithWrites.of(each, writes));
    }
    return reply instanceof Reply.Threw threw
            && threw.type().equals(OutOfMemoryError.class.getName())
        ? Optional.of(
            new Reply.Threw(
                threw.key(),
                threw.type(),
                threw.message() + adviceOn(heapBytes),
                threw.stack(),
                threw.timing()))
        : Optional.empty();
  }

  private static String adviceOn(long heapBytes) {
    return "; the child JVM has a heap of %s MiB; use less memory, or declare more with ComputationCost.withMemoryBytes or %s"
        .formatted(heapBytes >> 20, IsolationSettings.HEAP);
  }

  /** Returns the last reply of a task, which is repeated if something else has ended the child. */
  Reply replyTo(AttemptKey key, boolean innocent) {
    long delay = external || innocent ? FailureKind.encodeTransient(RETRY_DELAY.toNanos()) : 0;
    return new Reply.Threw(key, type.getName(), text, "", new Reply.Timing(0, 0), delay);
  }
}

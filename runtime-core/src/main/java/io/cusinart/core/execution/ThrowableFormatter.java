package io.cusinart.core.execution;

import io.cusinart.api.internal.FailedInputException;
import io.cusinart.core.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Formats exceptions of a user's code for the submitter, like {@link Throwable#printStackTrace()}.
 * Stateless.
 *
 * <p>There are two differences: the runtime's own frames around a body are left out, and every line
 * of a message after the first is indented, so that a stack trace within a message cannot be taken
 * for the real one.
 */
final class ThrowableFormatter {

  private static final int MAX_STACK_CHARS = 16_000;
  private static final int MAX_MESSAGE_CHARS = 2_000;

  /**
   * Maximum number of frames for each exception. The stack trace of an endless recursion has a
   * thousand frames, which would leave no space for the cause.
   */
  private static final int MAX_FRAMES = 60;

  /** Maximum number of exceptions in one tree of causes. */
  private static final int MAX_EXCEPTIONS = 20;

  private static final String RUNTIME_PACKAGE = ThrowableFormatter.class.getPackageName() + ".";
  private static final String CALLABLE_ADAPTER = "io.cusinart.core.engine.CallableComputation";
  private static final StackTraceElement[] NO_FRAMES = {};

  private final StringBuilder text = new StringBuilder();
  private final Set<Throwable> printed = Collections.newSetFromMap(new IdentityHashMap<>());

  private ThrowableFormatter() {}

  /** Describes an exception with its causes and suppressed exceptions. */
  static Reply.Flaw of(Throwable thrown) {
    return new Reply.Flaw(
        thrown.getClass().getName(),
        orFailure(() -> shorten(messageOf(thrown))) + placeOf(thrown),
        orFailure(() -> stackOf(thrown)));
  }

  /** Returns the end of the message of an exception that knows its place in the task's input. */
  private static String placeOf(Throwable thrown) {
    return FailedInputException.findPlace(thrown)
        .map(place -> " (" + shorten(place) + ")")
        .orElse("");
  }

  /** Adds the cause to the errors of a static initializer, which do not tell it themselves. */
  private static @Nullable String messageOf(Throwable thrown) {
    Throwable cause = thrown.getCause();
    if (thrown instanceof ExceptionInInitializerError && cause != null) {
      return "a static initializer threw " + cause;
    }
    return thrown instanceof NoClassDefFoundError && cause instanceof ExceptionInInitializerError
        ? "%s, because its static initializer has failed on this worker (%s); create values that may fail with PerWorker, which tries again"
            .formatted(thrown.getMessage(), cause.getMessage())
        : thrown.getMessage();
  }

  // Returns a part of the description, or a substitute if a method of the exception, which is user
  // code, throws an exception itself.
  private static String orFailure(Supplier<String> part) {
    try {
      return part.get();
    } catch (Throwable second) {
      return "not available: the exception's own method threw " + second.getClass().getName();
    }
  }

  private static String stackOf(Throwable thrown) {
    var formatter = new ThrowableFormatter();
    formatter.print(thrown, "", "", NO_FRAMES);
    return cut(formatter.text.toString(), MAX_STACK_CHARS);
  }

  private void print(
      Throwable thrown, String indent, String caption, StackTraceElement[] enclosing) {
    if (printed.size() == MAX_EXCEPTIONS || !printed.add(thrown)) {
      return;
    }
    String header = orFailure(() -> cut(thrown.toString(), MAX_MESSAGE_CHARS));
    text.append(indent).append(caption).append(header.replaceAll("\\R", "\n    ")).append('\n');
    StackTraceElement[] frames = thrown.getStackTrace();
    printFrames(frames, indent, enclosing);
    for (Throwable each : thrown.getSuppressed()) {
      if (!(each instanceof FailedInputException)) {
        print(each, indent + '\t', "Suppressed: ", frames);
      }
    }
    Throwable cause = thrown.getCause();
    if (cause != null) {
      print(cause, indent, "Caused by: ", frames);
    }
  }

  private void printFrames(
      StackTraceElement[] frames, String indent, StackTraceElement[] enclosing) {
    int end = frames.length;
    for (int other = enclosing.length;
        end > 0 && other > 0 && frames[end - 1].equals(enclosing[other - 1]);
        other--) {
      end--;
    }
    int first = 0;
    while (first < end && isRuntime(frames[first])) {
      first++;
    }
    int last = Math.min(end, first + MAX_FRAMES);
    for (int i = first; i < last && !isRuntime(frames[i]); i++) {
      text.append(indent).append("\tat ").append(frames[i]).append('\n');
    }
  }

  /**
   * Tests if a frame belongs to the runtime, which calls the body and encodes and decodes for it.
   */
  private static boolean isRuntime(StackTraceElement frame) {
    String name = frame.getClassName();
    return name.startsWith(RUNTIME_PACKAGE) || name.equals(CALLABLE_ADAPTER);
  }

  /** Returns a message that is not null and not too long. */
  static String shorten(@Nullable String message) {
    return cut(message == null ? "no message" : message, MAX_MESSAGE_CHARS);
  }

  /**
   * Truncates a text. If that splits a surrogate pair, replaces the remaining half by "?", because
   * it could not be encoded.
   */
  static String cut(String text, int maxChars) {
    String cut = text.substring(0, Math.min(text.length(), maxChars));
    return new String(cut.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }
}

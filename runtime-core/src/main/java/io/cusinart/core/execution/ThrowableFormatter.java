package io.cusinart.core.execution;

import io.cusinart.api.internal.FailedInputException;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.exceptions.StackFrames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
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
 *
 * <p>A long stack trace keeps its innermost 60 frames, its outermost 30, and the first frame of the
 * user's program. An exception keeps 19 causes, its root cause and 20 suppressed exceptions, and
 * says how many others it has. If the text would still exceed 16,000 characters, each exception
 * keeps fewer frames and less of its message.
 */
final class ThrowableFormatter {

  static final int MAX_STACK_CHARS = 16_000;
  private static final int MAX_MESSAGE_CHARS = 2_000;

  /** The room that keeps the class of an exception and the beginning of its message. */
  private static final int MIN_MESSAGE_CHARS = 200;

  /** The room for the mark of omitted characters. */
  private static final int MARK_CHARS = 33;

  /**
   * Maximum number of innermost frames for each exception. The stack trace of an endless recursion
   * has a thousand frames, which would leave no space for the cause.
   */
  private static final int MAX_FRAMES = 60;

  /** Maximum number of exceptions before the root cause, and of suppressed ones. */
  private static final int MAX_EXCEPTIONS = 20;

  /** Ends the search for a root cause, because {@code getCause} is user code. */
  private static final int MAX_CHAIN_LENGTH = 10_000;

  /** The divisor of the limits at which one frame of each exception is left. */
  private static final int MAX_DIVISOR = 32;

  private static final String CAUSED = "Caused by: ";
  private static final String SUPPRESSED = "Suppressed: ";

  /** The exceptions that optimized code may throw without a message and a stack trace. */
  private static final Set<Class<?>> PREALLOCATED =
      Set.of(
          NullPointerException.class,
          ArithmeticException.class,
          ArrayIndexOutOfBoundsException.class,
          ArrayStoreException.class,
          ClassCastException.class);

  private static final String RUNTIME_PACKAGE = ThrowableFormatter.class.getPackageName() + ".";
  private static final String CALLABLE_ADAPTER = "io.cusinart.core.engine.CallableComputation";
  private static final String ACTOR_PACKAGE = "io.cusinart.core.internal.spawned.";
  private static final StackTraceElement[] NO_FRAMES = {};

  private final StringBuilder text = new StringBuilder();
  private final Set<Throwable> printed = Collections.newSetFromMap(new IdentityHashMap<>());
  private final int divisor;
  private int suppressedRoom = MAX_EXCEPTIONS;

  private ThrowableFormatter(int divisor) {
    this.divisor = divisor;
  }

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
    if (PREALLOCATED.contains(thrown.getClass())
        && thrown.getMessage() == null
        && thrown.getStackTrace().length == 0) {
      return "no message or line; start the worker's JVM with -XX:-OmitStackTraceInFastThrow to get them";
    }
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

  /** Halves the frames and the message of each exception until the whole tree fits. */
  private static String stackOf(Throwable thrown) {
    for (int divisor = 1; ; divisor *= 2) {
      var formatter = new ThrowableFormatter(divisor);
      formatter.printChain(thrown, "", "", NO_FRAMES);
      if (formatter.text.length() <= MAX_STACK_CHARS || divisor == MAX_DIVISOR) {
        return abbreviate(formatter.text.toString(), MAX_STACK_CHARS);
      }
    }
  }

  /** Prints an exception and its causes. A long chain keeps its beginning and its root cause. */
  private void printChain(
      Throwable first, String indent, String caption, StackTraceElement[] enclosing) {
    var chain = new ArrayList<Throwable>();
    for (Throwable each = first;
        each != null && chain.size() < MAX_CHAIN_LENGTH && printed.add(each);
        each = each.getCause()) {
      chain.add(each);
    }
    // A chain of the task's own exception is printed even if suppressed ones have used the room.
    int leading = indent.isEmpty() ? MAX_EXCEPTIONS : Math.max(1, suppressedRoom);
    StackTraceElement[] previous = enclosing;
    for (int i = 0; i < chain.size(); i++) {
      if (i == leading && i < chain.size() - 1) {
        printHeader(indent, CAUSED, "[%s causes omitted]".formatted(chain.size() - 1 - i));
        printFrames(NO_FRAMES, indent, NO_FRAMES);
        i = chain.size() - 1;
        previous = NO_FRAMES;
      }
      previous = print(chain.get(i), indent, i == 0 ? caption : CAUSED, previous);
    }
  }

  /** Prints an exception with those that it has suppressed, and returns its frames. */
  private StackTraceElement[] print(
      Throwable thrown, String indent, String caption, StackTraceElement[] enclosing) {
    if (!indent.isEmpty()) {
      suppressedRoom--;
    }
    printHeader(
        indent,
        caption,
        orFailure(() ->
            abbreviate(
                thrown.toString(), Math.max(MIN_MESSAGE_CHARS, MAX_MESSAGE_CHARS / divisor))));
    StackTraceElement[] frames = thrown.getStackTrace();
    printFrames(frames, indent, enclosing);
    int omitted = 0;
    for (Throwable each : thrown.getSuppressed()) {
      if (each instanceof FailedInputException) {
        continue;
      }
      if (suppressedRoom > 0) {
        printChain(each, indent + '\t', SUPPRESSED, frames);
      } else {
        omitted++;
      }
    }
    if (omitted > 0) {
      printHeader(indent + '\t', SUPPRESSED, "[%s exceptions omitted]".formatted(omitted));
      printFrames(NO_FRAMES, indent + '\t', NO_FRAMES);
    }
    return frames;
  }

  private void printHeader(String indent, String caption, String header) {
    text.append(indent).append(caption).append(header.replaceAll("\\R", "\n    ")).append('\n');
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
    List<StackTraceElement> own =
        Arrays.stream(frames, first, end).takeWhile(frame -> !isRuntime(frame)).toList();
    if (own.isEmpty() && !indent.isEmpty()) {
      // Clients would take the following exceptions for a part of this one's message.
      text.append(indent).append("\t... 0 more\n");
    }
    for (StackTraceElement each : StackFrames.shorten(own, MAX_FRAMES / divisor)) {
      text.append(indent).append("\tat ").append(each).append('\n');
    }
  }

  /**
   * Tests if a frame belongs to the runtime, which calls the body and encodes and decodes for it.
   */
  private static boolean isRuntime(StackTraceElement frame) {
    String name = frame.getClassName();
    return name.startsWith(RUNTIME_PACKAGE)
        || name.startsWith(ACTOR_PACKAGE)
        || name.equals(CALLABLE_ADAPTER);
  }

  /** Replaces the middle of a long text by the number of its characters. */
  private static String abbreviate(String text, int maxChars) {
    if (text.length() <= maxChars) {
      return cut(text, maxChars);
    }
    int kept = maxChars - MARK_CHARS;
    int tail = kept / 4;
    String mark = " [%s characters omitted] ".formatted(text.length() - kept);
    return cut(
        text.substring(0, kept - tail) + mark + text.substring(text.length() - tail), maxChars);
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

package io.cusinart.core.serialization.exceptions;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Reads the stack of a running body. Stateless. */
public final class BodyFrames {

  private static final Set<String> CALLERS =
      Set.of("io.cusinart.core.execution.AttemptBody", "io.cusinart.core.execution.BatchAttempt");

  private BodyFrames() {}

  /** Returns about so many frames of a body, without those of the pool below them. */
  public static List<String> of(Thread thread, int maxFrames) {
    List<StackTraceElement> frames =
        Arrays.stream(thread.getStackTrace())
            .takeWhile(frame -> !CALLERS.contains(frame.getClassName()))
            .filter(frame -> !frame.getClassName().contains("$$Lambda"))
            .toList();
    return StackFrames.shorten(frames, maxFrames).stream()
        .map(StackTraceElement::toString)
        .toList();
  }
}

package io.cusinart.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Extracts the program's own frames from a stack trace. The result begins with the line that waited
 * for a task and has no frames of the runtime.
 */
final class CallerFrames {

  private static final String API = "io.cusinart.api.";
  private static final String CORE = "io.cusinart.core.";

  /**
   * Packages of the JDK and of libraries, whose frames stand between the runtime and the program.
   */
  private static final List<String> PLATFORM =
      List.of("java.", "jdk.", "sun.", "io.netty.", "org.apache.pekko.", "scala.");

  private CallerFrames() {}

  /**
   * Replaces the stack trace of {@code thrown} by the program's frames on the calling thread and
   * returns it. The trace is empty if there are none.
   */
  static <T extends Throwable> T thrownHere(T thrown) {
    thrown.setStackTrace(of(new Throwable().getStackTrace()));
    return thrown;
  }

  /** Returns the program's frames of a stack trace. */
  static StackTraceElement[] of(StackTraceElement[] all) {
    int first = 0;
    while (first < all.length && (isRuntime(all[first]) || isPlatform(all[first]))) {
      first++;
    }
    int end = first;
    while (end < all.length && !isRuntime(all[end])) {
      end++;
    }
    var frames = new ArrayList<>(Arrays.asList(all).subList(first, end));
    while (end < all.length && !frames.isEmpty() && isPlatform(frames.getLast())) {
      // The frames removed here belong to the platform code by which the runtime has called the
      // program, for example for a callback.
      frames.removeLast();
    }
    return frames.toArray(StackTraceElement[]::new);
  }

  /**
   * Tests if a frame belongs to the API or to a subpackage of the core. Classes directly in the
   * core's package are entry points and tests, which count as the program's.
   */
  private static boolean isRuntime(StackTraceElement frame) {
    String name = frame.getClassName();
    return name.startsWith(API)
        || (name.startsWith(CORE) && Character.isLowerCase(name.charAt(CORE.length())));
  }

  static boolean isPlatform(StackTraceElement frame) {
    return PLATFORM.stream().anyMatch(frame.getClassName()::startsWith);
  }
}

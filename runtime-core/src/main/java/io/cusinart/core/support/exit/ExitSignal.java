package io.cusinart.core.support.exit;

import java.util.Arrays;

/**
 * Tells a JVM that is stopped by SIGINT, SIGTERM or SIGHUP from one that has called {@code
 * System.exit}. Stateless.
 *
 * <p>The JDK has no API for that, and a signal handler would replace that of the program. But the
 * thread on which the JDK handles the signal stays in {@code java.lang.Terminator} until the JVM
 * halts.
 */
public final class ExitSignal {

  private ExitSignal() {}

  /** Returns whether the JVM has received a signal that stops it. Pauses all threads briefly. */
  public static boolean wasReceived() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().startsWith("java.lang.Terminator"));
  }

  /**
   * Returns whether the JVM is stopping without a signal. If it is stopping, pauses all threads.
   */
  public static boolean isExitCalled() {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException _) {
      return !wasReceived();
    }
  }
}

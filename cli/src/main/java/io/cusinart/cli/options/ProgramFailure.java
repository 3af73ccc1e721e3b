package io.cusinart.cli.options;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/** Prints the exception of a user's code as the Java launcher does. */
public final class ProgramFailure {
  private ProgramFailure() {}

  /**
   * Prints an exception and its causes, without the frames of the command that ran the code. A
   * failure to connect is no fault of that code, and is printed as one line.
   */
  public static void print(Throwable thrown, PrintWriter err) {
    if (isFailureToConnect(thrown)) {
      err.println("cusinart: the program cannot connect: " + thrown.getMessage());
      err.flush();
      return;
    }
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Throwable each = thrown; each != null && seen.add(each); each = each.getCause()) {
      each.setStackTrace(
          Arrays.stream(each.getStackTrace())
              .takeWhile(frame ->
                  !frame.getClassName().matches("io\\.cusinart\\.(cli\\..*|core\\.Replay)"))
              .filter(frame ->
                  !frame
                      .getClassName()
                      .matches("jdk\\.internal\\.reflect\\..*|java\\.lang\\.reflect\\.Method"))
              .toArray(StackTraceElement[]::new));
    }
    thrown.printStackTrace(err);
    err.flush();
  }

  private static boolean isFailureToConnect(Throwable thrown) {
    return (thrown instanceof RuntimeFailure || thrown instanceof IllegalArgumentException)
        && Arrays.stream(thrown.getStackTrace())
            .anyMatch(frame ->
                frame.getClassName().equals(Cusinart.class.getName())
                    && frame.getMethodName().equals("connect"));
  }
}

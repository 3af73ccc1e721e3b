package io.cusinart.cli.options;

import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/** Prints the exception of a user's code as the Java launcher does. */
public final class ProgramFailure {
  private ProgramFailure() {}

  /** Prints an exception and its causes, without the frames of the command that ran the code. */
  public static void print(Throwable thrown, PrintWriter err) {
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
}

package io.cusinart.cli.drill;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a drill. Times are milliseconds since the fault, null for what did not happen.
 * Immutable.
 *
 * @param detectedMillis until the client no longer trusted the node
 * @param redirectedMillis until the last task that was caught on the node had completed on another
 * @param restoredMillis until the node was up again
 */
public record DrillReport(
    String fault,
    String node,
    @Nullable Long detectedMillis,
    @Nullable Long redirectedMillis,
    @Nullable Long restoredMillis,
    Tasks tasks) {

  /**
   * The fates of the tasks.
   *
   * @param moved completed tasks that had an earlier attempt
   * @param rejected tasks that were not accepted
   * @param lost accepted tasks that failed, were cancelled or never got an outcome
   * @param doubled tasks whose body ran to its end more than once, which delivery at least once
   *     allows
   * @param unknown tasks with the outcome {@code Unknown}
   */
  public record Tasks(
      int submitted, int completed, int moved, int rejected, int lost, int doubled, int unknown) {}

  /** Tests if the node is back and every accepted task has a result. */
  public boolean passed() {
    return restoredMillis != null && tasks.lost() == 0 && tasks.unknown() == 0;
  }

  /** Returns the report for people. */
  public List<String> lines() {
    return List.of(
        fault + " " + node,
        line("detected", detectedMillis),
        line("redirected", redirectedMillis),
        line("restored", restoredMillis),
        String.format(
            Locale.ROOT,
            "%d tasks: %d completed, %d of them moved; %d rejected, %d lost, %d doubled, %d unknown",
            tasks.submitted(),
            tasks.completed(),
            tasks.moved(),
            tasks.rejected(),
            tasks.lost(),
            tasks.doubled(),
            tasks.unknown()));
  }

  private static String line(String what, @Nullable Long millis) {
    return "%-10s %9s".formatted(what, millis == null ? "never" : millis + " ms");
  }
}

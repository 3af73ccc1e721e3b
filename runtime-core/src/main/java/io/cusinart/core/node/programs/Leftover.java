package io.cusinart.core.node.programs;

import io.cusinart.core.execution.RunningAttempt;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Things of one kind that the tasks of a program have left on a worker. Immutable.
 *
 * @param program the incarnation of the program
 * @param source the user's line; without one, the name of the computation or the thread
 */
record Leftover(Kind kind, long program, String source, long count) {

  /** The kinds, whose names in lower case are values of a metric's label. */
  enum Kind {
    /** Tasks and threads of an ended program that use a processor. */
    RUNAWAY_TASKS,
    /** Other tasks that ignore their cancellation. */
    STUCK_TASKS,
    /** Other threads of builds that were unloaded. */
    THREADS,
    DESCRIPTORS,
    /** Temporary copies of native libraries that stay loaded after their builds. */
    NATIVE_LIBRARIES,
    /** Threads that native libraries have started for themselves. */
    LIBRARY_THREADS
  }

  /** Adds up the leftovers that differ only in their counts. The largest result is the first. */
  static List<Leftover> merge(List<Leftover> all) {
    var counts = new LinkedHashMap<Leftover, Long>();
    all.forEach(each -> counts.merge(each.withCount(0), each.count(), Long::sum));
    return counts.entrySet().stream()
        .map(each -> each.getKey().withCount(each.getValue()))
        .sorted(Comparator.comparingLong(Leftover::count).reversed())
        .toList();
  }

  static long total(List<Leftover> all) {
    return all.stream().mapToLong(Leftover::count).sum();
  }

  /** Returns the source for an attempt whose line is unknown. */
  static String sourceOf(RunningAttempt attempt) {
    return attempt
        .declaredName()
        .or(() -> attempt.computationClass().map(RunningAttempt::nameOf))
        .orElse("");
  }

  private Leftover withCount(long newCount) {
    return new Leftover(kind, program, source, newCount);
  }
}

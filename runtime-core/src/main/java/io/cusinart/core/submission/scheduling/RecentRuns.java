package io.cusinart.core.submission.scheduling;

import java.util.ArrayList;
import java.util.List;

/**
 * The most recent runs of one size, from which a lower bound of the run time is derived. Immutable.
 *
 * <p>Tasks are rejected because of this bound, so it is a cautious one. It is derived from the
 * fastest recent run. For a smaller input, the run time is assumed to decrease with the square of
 * the size. A faster node is assumed to be as fast as estimated, and a slower one to be as fast as
 * the one that was measured. There is no bound with fewer than {@link #MIN_EVIDENCE} runs. If the
 * size does not determine the work, only runs of the same input are used.
 */
final class RecentRuns {

  /** No measured runs. */
  static final RecentRuns NONE = new RecentRuns(List.of());

  private static final int MOST = 4;
  private static final int MIN_EVIDENCE = 3;

  private final List<RunTimeEstimates.Run> runs;

  private RecentRuns(List<RunTimeEstimates.Run> runs) {
    this.runs = runs;
  }

  /** Returns a copy with one more run, without the oldest if there are too many. */
  RecentRuns with(RunTimeEstimates.Run run) {
    var next = new ArrayList<RunTimeEstimates.Run>(MOST);
    next.addAll(runs.size() < MOST ? runs : runs.subList(1, MOST));
    next.add(run);
    return new RecentRuns(List.copyOf(next));
  }

  /** Returns whether there are no runs. */
  boolean isEmpty() {
    return runs.isEmpty();
  }

  /**
   * Returns the lower bound in nanoseconds for a node with this factor, or 0 without enough
   * evidence.
   */
  double leastNanos(RunTimeEstimates.Size size, int input, double nodeFactor) {
    double least = Double.MAX_VALUE;
    int found = 0;
    for (RunTimeEstimates.Run run : runs) {
      if (run.input() == input) {
        found++;
        least = Math.min(least, nanosOf(run, size, nodeFactor));
      }
    }
    return found < MIN_EVIDENCE ? 0 : least;
  }

  private static double nanosOf(
      RunTimeEstimates.Run run, RunTimeEstimates.Size size, double nodeFactor) {
    double bytes = Math.min(1, (size.inputBytes() + 1.0) / (run.size().inputBytes() + 1.0));
    double declared = Math.min(1, size.prior() / run.size().prior());
    double node = Math.min(1, nodeFactor / run.nodeFactor());
    return Math.exp(run.log()) * bytes * bytes * declared * declared * node;
  }
}

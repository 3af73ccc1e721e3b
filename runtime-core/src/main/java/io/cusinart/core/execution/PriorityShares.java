package io.cusinart.core.execution;

import io.cusinart.api.Priority;

/**
 * Decides which priority gets the next thread of a worker pool, at any depth of nesting. Pure; not
 * thread-safe.
 *
 * <p>The priorities share run time by their weights (start-time fair queueing, Goyal, Vin and Cheng
 * 1996): each advances by the run time of a task that it starts, divided by its weight, and the one
 * that is furthest behind starts the next. Thus each gets its share, whether its tasks are long or
 * short. None starves: its wait is limited by the run time of its previous task and by the weights.
 * A priority that has no task to start does not accumulate a claim to run time.
 */
final class PriorityShares {

  private static final class Share {
    final double weight;
    double startTag;
    long started;

    Share(double weight) {
      this.weight = weight;
    }
  }

  private final Share high = new Share(8);
  private final Share normal = new Share(4);
  private final Share low = new Share(1);
  private double virtualTime;

  private Share shareOf(Priority priority) {
    return switch (priority) {
      case HIGH -> high;
      case NORMAL -> normal;
      case LOW -> low;
    };
  }

  double weightOf(Priority priority) {
    return shareOf(priority).weight;
  }

  /** Returns how many tasks of this priority were charged. */
  long startedTasks(Priority priority) {
    return shareOf(priority).started;
  }

  private double startTagOf(Priority priority) {
    return Math.max(shareOf(priority).startTag, virtualTime);
  }

  /** Tests if the turn of a priority comes before that of another. */
  boolean precedes(Priority priority, Priority other) {
    int order = Double.compare(startTagOf(priority), startTagOf(other));
    return order == 0 ? weightOf(priority) > weightOf(other) : order < 0;
  }

  /** Records that a task of this run time starts. */
  void charge(Priority priority, long nanos) {
    Share share = shareOf(priority);
    virtualTime = startTagOf(priority);
    share.startTag = virtualTime + (double) nanos / share.weight;
    share.started++;
  }
}

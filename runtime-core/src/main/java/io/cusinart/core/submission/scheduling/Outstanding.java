package io.cusinart.core.submission.scheduling;

/**
 * The work that one submitter has in flight on each node. Must be thread-safe if the scheduler is
 * called by several threads; slightly outdated values do no harm.
 */
@FunctionalInterface
public interface Outstanding {

  /** No work on any node. */
  Outstanding NONE = _ -> Work.NOTHING;

  /** A live view of the work in flight on one node. */
  interface Work {

    /** No work. */
    Work NOTHING =
        new Work() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public int tasks() {
            return 0;
          }
        };

    /**
     * Returns the sum of {@link Decision.Chosen#predictedRunNanos()} of the cpu tasks in flight on
     * the node. Blocking tasks do not count.
     */
    long nanos();

    /** Returns the number of tasks in flight on the node, including blocking ones. */
    int tasks();

    /** Returns how many of these tasks are blocking. */
    default int blockingTasks() {
      return 0;
    }
  }

  /**
   * Returns the work on a node, with a single lookup, because a placement calls this method for
   * each node.
   */
  Work on(long incarnation);

  /** Returns {@link Work#nanos()} of one node. */
  default long nanosOn(long incarnation) {
    return on(incarnation).nanos();
  }

  /** Returns {@link Work#tasks()} of one node. */
  default int tasksOn(long incarnation) {
    return on(incarnation).tasks();
  }
}

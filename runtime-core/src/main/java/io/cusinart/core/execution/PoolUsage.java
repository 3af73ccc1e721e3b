package io.cusinart.core.execution;

/**
 * The cumulative usage of a node's cpu pool, from which a rate follows between two readings.
 * Immutable.
 *
 * @param threads number of bodies that the pool runs at once
 * @param ageNanos time since the pool was created
 * @param busyNanos time that its threads have been occupied since then, by running bodies too
 * @param backlogNanos predicted run time of the tasks that wait in it, and its share of those that
 *     submitters hold
 * @param stuck whether a pool of the node rejects tasks because too many bodies ignore their
 *     cancellation
 * @param blockingTasks number of tasks that run in the node's blocking pool
 */
public record PoolUsage(
    int threads,
    long ageNanos,
    long busyNanos,
    long backlogNanos,
    boolean stuck,
    int blockingTasks) {

  /** Creates the usage of a node without blocking tasks. */
  public PoolUsage(int threads, long ageNanos, long busyNanos, long backlogNanos, boolean stuck) {
    this(threads, ageNanos, busyNanos, backlogNanos, stuck, 0);
  }
}

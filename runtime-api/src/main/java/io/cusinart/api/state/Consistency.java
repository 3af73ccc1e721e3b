package io.cusinart.api.state;

import java.time.Duration;

/**
 * The number of nodes that must confirm a write before it counts as done, or that take part in a
 * read. Immutable.
 *
 * <p>Every write reaches all nodes eventually, regardless of its consistency; this determines only
 * which of them the call waits for.
 */
public sealed interface Consistency {

  /** See {@link #local()}. */
  enum Local implements Consistency {
    /** The only instance. */
    INSTANCE
  }

  /**
   * See {@link #majority(Duration)}.
   *
   * @param timeout above zero
   */
  record Majority(Duration timeout) implements Consistency {

    /** Checks the timeout. */
    public Majority {
      requirePositive(timeout);
    }
  }

  /**
   * See {@link #all(Duration)}.
   *
   * @param timeout above zero
   */
  record All(Duration timeout) implements Consistency {

    /** Checks the timeout. */
    public All {
      requirePositive(timeout);
    }
  }

  /**
   * Returns the consistency that needs no quorum, which is the default of all handles. A read uses
   * the copy of this node, or of a client's worker. A write completes when a second worker has it,
   * or at once if none can be reached. In a task it completes at once, and the task's result waits
   * instead.
   */
  static Consistency local() {
    return Local.INSTANCE;
  }

  /**
   * Returns the consistency of more than half of {@code cusinart.cluster.size} workers, or of the
   * member workers if there are more. The number does not shrink when workers fail. A read with
   * this consistency sees every earlier write with it.
   */
  static Consistency majority(Duration timeout) {
    return new Majority(timeout);
  }

  /**
   * Returns the consistency of all workers: those that are members, but at least {@code
   * cusinart.cluster.size}. Calls fail while one of them is unavailable.
   */
  static Consistency all(Duration timeout) {
    return new All(timeout);
  }

  private static void requirePositive(Duration timeout) {
    if (!timeout.isPositive()) {
      throw new IllegalArgumentException("a timeout must be above zero but is " + timeout);
    }
  }
}

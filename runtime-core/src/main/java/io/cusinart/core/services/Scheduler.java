package io.cusinart.core.services;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The time and the timers of a node. A service asks it instead of the system, so that a simulation
 * can run the service in its own time. Thread-safe.
 */
public interface Scheduler {

  /** Returns a number of nanoseconds that only differences give a meaning. */
  long nanoTime();

  /** Returns the milliseconds since 1970 by the node's clock. */
  long currentTimeMillis();

  /** Runs an action once after a delay, on a virtual thread, unless the registration is closed. */
  Registration after(Duration delay, Runnable action);

  /** Runs an action soon, on a virtual thread. */
  default void execute(Runnable action) {
    var _ = after(Duration.ZERO, action);
  }

  /** Creates a thread-safe source of random numbers, which in a simulation follow its seed. */
  default RandomGenerator newRandom() {
    return new SecureRandom();
  }

  /**
   * Returns how far this node's clock is behind those of most other nodes, negative if it is ahead;
   * empty if the difference is within {@code limit}.
   */
  Optional<Duration> clockSkew(Duration limit);
}

package io.cusinart.state.replica;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** A scheduler whose threads start after random delays, and so overtake each other. */
record JitteringScheduler(Scheduler node, Supplier<Duration> delays) implements Scheduler {
  @Override
  public Registration after(Duration delay, Runnable action) {
    return node.after(delay.plus(delays.get()), action);
  }

  @Override
  public long nanoTime() {
    return node.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return node.currentTimeMillis();
  }

  @Override
  public RandomGenerator newRandom() {
    return node.newRandom();
  }

  @Override
  public Optional<Duration> clockSkew(Duration limit) {
    return node.clockSkew(limit);
  }
}

package io.cusinart.testkit.services;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.mailbox.SimulatedTime;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** The timers of one process. Not thread-safe. */
final class SimulatedScheduler implements Scheduler, SimulatedTime {

  private final SimulatedProcess process;
  private final SimulatedClock clock;
  private final Random seeds;

  SimulatedScheduler(SimulatedProcess process, SimulatedClock clock, Random seeds) {
    this.process = process;
    this.clock = clock;
    this.seeds = seeds;
  }

  @Override
  public long nanoTime() {
    return clock.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return clock.currentTimeMillis();
  }

  @Override
  public Registration after(Duration delay, Runnable action) {
    process.requireRunning();
    var timer = new Timer(action);
    process.executeAfter(delay.toNanos(), true, timer);
    return timer;
  }

  @Override
  public <T> CompletableFuture<T> newFuture() {
    return new SimulatedFuture<>(process.peers().simulation());
  }

  @Override
  public RandomGenerator newRandom() {
    return new Random(seeds.nextLong());
  }

  @Override
  public Optional<Duration> clockSkew(Duration limit) {
    Duration behind = process.node().clockBehindOthers();
    return behind.abs().compareTo(limit) > 0 ? Optional.of(behind) : Optional.empty();
  }

  private static final class Timer implements Runnable, Registration {

    private final Runnable action;
    private boolean closed;

    Timer(Runnable action) {
      this.action = action;
    }

    @Override
    public void run() {
      if (!closed) {
        closed = true;
        action.run();
      }
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}

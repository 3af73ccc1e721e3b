package io.cusinart.state.internal;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The system's timers and threads, for a replica without a running node. Thread-safe. */
public record SystemScheduler(InstantSource clock) implements Scheduler {
  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return clock.millis();
  }

  @Override
  public Registration after(Duration delay, Runnable action) {
    var due = new CompletableFuture<Boolean>();
    var _ =
        due.completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS)
            .thenRun(() -> execute(action));
    return () -> due.cancel(false);
  }

  @Override
  public void execute(Runnable action) {
    Thread.ofVirtual().name("cusinart-state").start(action);
  }

  @Override
  public Optional<Duration> clockSkew(Duration limit) {
    return Optional.empty();
  }
}

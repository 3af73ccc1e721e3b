package io.cusinart.core;

import io.cusinart.process.network.Relay;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Interrupts a relay once a second: resets all connections and briefly refuses new ones.
 * Thread-safe.
 */
final class FlappingRelay implements AutoCloseable {

  private static final Duration REFUSAL_TIME = Duration.ofMillis(100);
  private static final Duration INTERVAL = Duration.ofMillis(900);

  private final Relay relay;
  private final AtomicInteger flaps = new AtomicInteger();
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("flapping").factory());
  private volatile boolean closed;

  /** Starts with the first interruption. */
  FlappingRelay(Relay relay) {
    this.relay = relay;
    clock.execute(this::cut);
  }

  private void cut() {
    if (closed) {
      return;
    }
    // Scheduled before the fault, because a scheduler that is being closed accepts no further
    // tasks.
    var _ = clock.schedule(this::restore, REFUSAL_TIME.toMillis(), TimeUnit.MILLISECONDS);
    relay.refuse();
    relay.cut();
  }

  private void restore() {
    relay.accept();
    flaps.incrementAndGet();
    if (!closed) {
      // Scheduled relative to now: after a pause of the machine, a fixed rate would cause several
      // interruptions in a row.
      var _ = clock.schedule(this::cut, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Returns the number of interruptions that are over. */
  int flaps() {
    return flaps.get();
  }

  /** Stops the interruptions. Blocks until the relay accepts connections again. */
  @Override
  public void close() {
    closed = true;
    clock.close();
  }
}

package io.cusinart.state.internal;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * The scheduler of a node, whose timers move to another scheduler when the node has ended. The node
 * drops its timers then, but the calls that still wait must reach their deadlines. Thread-safe.
 */
public final class FallbackScheduler implements Scheduler {
  private final Scheduler node;
  private final Scheduler fallback;
  private final Set<Timer> pending = ConcurrentHashMap.newKeySet();
  private volatile boolean ended;

  /** An action that runs at most once, although both schedulers may have it. */
  private final class Timer implements Runnable {
    private final long dueNanos;
    private final Runnable action;

    Timer(Duration delay, Runnable action) {
      this.dueNanos = nanoTime() + delay.toNanos();
      this.action = action;
    }

    @Override
    public void run() {
      if (pending.remove(this)) {
        action.run();
      }
    }
  }

  /** Creates a scheduler that uses only that of the node until {@link #onNodeEnded}. */
  public FallbackScheduler(Scheduler node, Scheduler fallback) {
    this.node = node;
    this.fallback = fallback;
  }

  /** Passes all pending and future timers to the fallback. */
  public void onNodeEnded() {
    ended = true;
    for (Timer each : pending) {
      var _ = fallback.after(Duration.ofNanos(each.dueNanos - nanoTime()), each);
    }
  }

  @Override
  public Registration after(Duration delay, Runnable action) {
    var timer = new Timer(delay, action);
    pending.add(timer);
    Registration scheduled = (ended ? fallback : node).after(delay, timer);
    return () -> {
      pending.remove(timer);
      scheduled.close();
    };
  }

  @Override
  public void execute(Runnable action) {
    node.execute(action);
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

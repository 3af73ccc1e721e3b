package io.cusinart.core.membership.monitoring;

import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * The workers that this node's tasks and services currently depend on. Beside its neighbors on the
 * {@link MonitoringRing}, a node keeps channels and sends health checks to these workers only. An
 * entry is a lease that ends unless it is renewed. Thread-safe.
 */
public final class WatchList {
  /** Long enough that a program with pauses between its jobs keeps its channels. */
  static final Duration LEASE = Duration.ofSeconds(20);

  private final LongSupplier nanos;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Map<Long, Long> expiries = new HashMap<>();
  private long allExpiryNanos;

  /** Creates an empty list with this monotonic clock. */
  public WatchList(LongSupplier nanos) {
    this.nanos = nanos;
    this.allExpiryNanos = nanos.getAsLong();
  }

  /** Adds all workers, including those that join later, because this node submits tasks. */
  public void addAll() {
    if (renewAll()) {
      listeners.forEach(Runnable::run);
    }
  }

  private synchronized boolean renewAll() {
    long now = nanos.getAsLong();
    boolean expired = now - allExpiryNanos >= 0;
    allExpiryNanos = now + LEASE.toNanos();
    return expired;
  }

  /** Adds one worker, because a service could not connect to it. */
  public void add(long incarnation) {
    if (renew(incarnation)) {
      listeners.forEach(Runnable::run);
    }
  }

  private synchronized boolean renew(long incarnation) {
    long now = nanos.getAsLong();
    expiries.values().removeIf(expiry -> now - expiry >= 0);
    return expiries.put(incarnation, now + LEASE.toNanos()) == null;
  }

  /** Returns whether a worker is on the list. */
  public synchronized boolean contains(long incarnation) {
    long now = nanos.getAsLong();
    return now - allExpiryNanos < 0 || now - expiries.getOrDefault(incarnation, now) < 0;
  }

  /** Registers a listener, which is called after workers were added and must not block. */
  public Registration onAdded(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}

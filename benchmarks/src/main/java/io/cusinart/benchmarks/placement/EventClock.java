package io.cusinart.benchmarks.placement;

import io.cusinart.core.submission.placement.SubmitterEnvironment;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The time, the events and the random numbers of one simulation. Not thread-safe. */
final class EventClock implements SubmitterEnvironment {

  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;
  private static final long SUBMITTER_HEAP_BYTES = 2L << 30;

  private record Event(long nanos, long serial, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return nanos == other.nanos
          ? Long.compare(serial, other.serial)
          : Long.compare(nanos, other.nanos);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final SplittableRandom random;
  private long now;
  private long serial;
  private long trace;

  EventClock(long seed) {
    random = new SplittableRandom(seed);
  }

  void after(long nanos, Runnable action) {
    events.add(new Event(now + nanos, serial++, action));
  }

  /** Runs events until a condition holds or none is left. */
  void runUntil(BooleanSupplier done) {
    while (!events.isEmpty() && !done.getAsBoolean()) {
      Event next = events.remove();
      now = next.nanos();
      trace = 31 * (31 * trace + now) + next.serial();
      next.action().run();
    }
  }

  /** Returns a hash of the times and the order of all events so far. */
  long trace() {
    return trace;
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public long currentTimeMillis() {
    return now / MILLI;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void startThread(Runnable action) {
    after(0, action);
  }

  @Override
  public long maxHeapBytes() {
    return SUBMITTER_HEAP_BYTES;
  }

  @Override
  public boolean logsWarnings() {
    return false;
  }
}

package io.cusinart.core.engine;

import io.cusinart.core.internal.results.KeyedJobs;
import java.util.Collection;
import java.util.function.LongSupplier;

/**
 * Measures the time that a job spends in the source of its inputs, and tells when it must stop
 * reading to deliver outcomes. Not thread-safe.
 */
final class ReadBudget {

  /** Long enough for a fast source to fill all batches in flight. */
  private static final long LIMIT_NANOS = 10_000_000;

  private final LongSupplier clock;
  private final boolean limited;
  private final boolean ignoresPauses;
  private long begunNanos;
  private long spentNanos;

  ReadBudget(Iterable<?> inputs, LongSupplier clock) {
    this.clock = clock;
    // A collection of the JDK seems slow only in a pause of the JVM. That must not decide whether a
    // caller may modify a short list when the first outcome arrives.
    this.limited =
        !(KeyedJobs.withoutKeys(inputs) instanceof Collection<?> all
            && all.getClass().getModule().equals(Collection.class.getModule()));
    // Nor must it end a batch of keys, which pays for its own writes.
    this.ignoresPauses = !limited && KeyedJobs.isKeyedCollection(inputs);
  }

  /** Begins to measure a read. */
  void beginRead() {
    begunNanos = clock.getAsLong();
  }

  /**
   * Returns the duration of a read, and begins the next one. The clock is thus read once for each
   * input, which already costs as much as encoding a small one.
   */
  long endRead() {
    long nanos = clock.getAsLong() - begunNanos;
    begunNanos += nanos;
    spentNanos += nanos;
    return ignoresPauses ? 0 : nanos;
  }

  boolean isSpent() {
    return limited && spentNanos >= LIMIT_NANOS;
  }

  void renew() {
    spentNanos = 0;
  }
}

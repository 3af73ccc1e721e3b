package io.cusinart.state.replica;

import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.DotValue.Count;
import io.cusinart.state.crdt.EntryKey;
import java.util.List;
import java.util.function.Predicate;

/**
 * One pass over a bucket, which removes expired values and deleted counts. Not thread-safe.
 *
 * <p>A replica removes its own writes first, so that the others remove only those of workers that
 * have gone. Another's count may have a later expiry elsewhere, and is dropped only if it had
 * expired before this replica was compared with all workers.
 */
final class BucketSweep {

  /** The interval at which a count that waits for such a comparison is checked. */
  private static final long RECHECK_MILLIS = 5_000;

  private final long marginMillis;
  private final long comparedMillis;
  private final Predicate<Dot> retired;
  private long dueMillis = Long.MAX_VALUE;
  private boolean expired;
  private boolean needsComparison;

  /**
   * Creates a pass.
   *
   * @param marginMillis the maximum difference between clocks
   * @param comparedMillis the start of the last comparison with all workers; 0 if there was none
   * @param retired tests whether this replica has inherited a count
   */
  BucketSweep(long marginMillis, long comparedMillis, Predicate<Dot> retired) {
    this.marginMillis = marginMillis;
    this.comparedMillis = comparedMillis;
    this.retired = retired;
  }

  /** Returns the earliest time at which these writes may need a pass. */
  static long dueTimeOf(EntryKey key, DotStore store) {
    long due = Long.MAX_VALUE;
    for (Write write : store.writes()) {
      if (DeltaBuilder.isCounter(key) && isDeleted(write)) {
        return 0;
      }
      due = Math.min(due, expiryOf(write));
    }
    return due;
  }

  private static long expiryOf(Write write) {
    long expiry = write.content().expiresAtMillis();
    return expiry == 0 ? Long.MAX_VALUE : expiry;
  }

  private static boolean isDeleted(Write write) {
    return write.content() instanceof Count count && count.isDeleted();
  }

  /** Returns the time of the next pass. */
  long dueMillis() {
    return dueMillis;
  }

  boolean foundExpired() {
    return expired;
  }

  boolean needsComparison() {
    return needsComparison;
  }

  void run(DeltaBuilder builder) {
    builder.before().forEach((key, store) -> sweep(builder, key, store));
  }

  private void sweep(DeltaBuilder builder, EntryKey key, DotStore store) {
    long now = builder.author().nowMillis();
    long expiry = 0;
    for (Write write : store.writes()) {
      expiry = Math.max(expiry, expiryOf(write));
    }
    expired |= hasPassed(expiry, 0, now);
    for (Write write : store.writes()) {
      boolean own = builder.isOwn(write.dot());
      boolean garbage =
          DeltaBuilder.isCounter(key)
              ? isGarbageCount(write, own || retired.test(write.dot()), expiry, now)
              : hasPassed(expiry, own ? 0 : marginMillis, now);
      if (garbage) {
        builder.removeWrites(key, List.of(write));
      }
    }
  }

  private boolean isGarbageCount(Write write, boolean owned, long keyExpiry, long now) {
    if (owned) {
      return isDeleted(write) || hasPassed(keyExpiry, marginMillis, now);
    }
    long expiry = isDeleted(write) ? expiryOf(write) : keyExpiry;
    if (!hasPassed(expiry, 2 * marginMillis, now)) {
      return false;
    }
    if (expiry <= comparedMillis - marginMillis) {
      return true;
    }
    needsComparison = true;
    dueMillis = Math.min(dueMillis, now + RECHECK_MILLIS);
    return false;
  }

  /** Tests whether a delay after an expiry is over, and otherwise plans a pass for its end. */
  private boolean hasPassed(long expiry, long delay, long now) {
    if (expiry > now - delay && expiry < dueMillis - delay) {
      dueMillis = expiry + delay;
    }
    return expiry <= now - delay;
  }
}

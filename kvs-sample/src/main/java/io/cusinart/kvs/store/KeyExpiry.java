package io.cusinart.kvs.store;

import io.cusinart.kvs.store.Operation.Lifetime;
import org.jspecify.annotations.Nullable;

/**
 * The time at which a key expires. Immutable.
 *
 * @param absolute true if {@code millis} is a wall-clock time, false if it is a time of the group
 */
record KeyExpiry(long millis, boolean absolute) {

  static final KeyExpiry NEVER = new KeyExpiry(StoredEntry.NEVER, false);

  /** Leaves room for rounding to seconds without an overflow. */
  private static final long MAX_INSTANT_MILLIS = Long.MAX_VALUE - 1_000;

  /** Returns the expiry of a key that is given a lifetime now. */
  static KeyExpiry of(Lifetime lifetime, @Nullable StoredEntry old, ShardTime now) {
    if (lifetime.absolute()) {
      return new KeyExpiry(Math.clamp(lifetime.millis(), 1, MAX_INSTANT_MILLIS), true);
    }
    return switch (lifetime.type()) {
      case UNLIMITED -> NEVER;
      case KEPT -> old == null ? NEVER : old.expiry();
      case LIMITED ->
          lifetime.millis() >= StoredEntry.NEVER - now.groupMillis()
              ? NEVER
              : new KeyExpiry(now.groupMillis() + lifetime.millis(), false);
    };
  }

  /** Returns the time left, which is not positive once expired, or {@link StoredEntry#NEVER}. */
  long remainingMillis(ShardTime now) {
    return millis == StoredEntry.NEVER
        ? StoredEntry.NEVER
        : millis - (absolute ? now.wallMillis() : now.groupMillis());
  }

  /** Returns the expiry in milliseconds since 1970. */
  long instantMillis(ShardTime now) {
    return now.wallMillis() + Math.min(remainingMillis(now), MAX_INSTANT_MILLIS - now.wallMillis());
  }
}

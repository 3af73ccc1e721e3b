package io.cusinart.core.internal.names;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.names.NameStore.Owner;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * An object's claim to a name. Each read of the store that confirms the claim makes it valid for
 * two seconds, and an object that takes a name from another owner waits for longer than that. A
 * worker that was paused or cut off therefore starts no call after its successor exists. A worker
 * that has left the cluster cannot read the store, so the wait for it counts from its removal.
 * Thread-safe.
 */
public final class NameLease {
  /** The longest wait after a name was taken from another owner. */
  public static final Duration TAKEOVER = Duration.ofMillis(2_500);

  private static final long VALID_NANOS = Duration.ofSeconds(2).toNanos();
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final NameStore store;
  private final String name;
  private final Owner owner;
  private final MissingWorkers missing;
  private volatile long confirmedNanos = System.nanoTime();
  private volatile boolean acquired;

  NameLease(NameStore store, String name, Owner owner, MissingWorkers missing) {
    this.store = store;
    this.name = name;
    this.owner = owner;
    this.missing = missing;
  }

  /** Takes the name from this owner, or from none. Returns false if that fails. Blocks. */
  boolean acquire(@Nullable Owner earlier) {
    if (!replace(earlier, owner)) {
      return false;
    }
    if (earlier != null) {
      awaitExpiry(TAKEOVER.minus(missing.goneFor(earlier.worker())));
    }
    acquired = true;
    return true;
  }

  /** Waits until the leases of all owners that have been replaced have expired. */
  private static void awaitExpiry(Duration rest) {
    var _ = Polling.await(rest, POLL_INTERVAL, () -> false);
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("the waiting thread was interrupted");
    }
  }

  /**
   * Tests if the name is still this owner's. Blocks if the lease has expired.
   *
   * @throws RuntimeFailure.Unavailable if the store does not answer
   */
  boolean isHeld() {
    return isValid()
        || Polling.until(RENEWAL_TIMEOUT, POLL_INTERVAL, this::renew)
            .orElseThrow(() ->
                new RuntimeFailure.Unavailable(
                    "the worker of the actor [%s] cannot reach the entities that confirm its name; see `cusinart status`"
                        .formatted(name),
                    POLL_INTERVAL));
  }

  private boolean isValid() {
    return System.nanoTime() - confirmedNanos < VALID_NANOS;
  }

  private Optional<Boolean> renew() {
    long startNanos = System.nanoTime();
    try {
      if (!store.find(name).equals(Optional.of(owner))) {
        return Optional.of(false);
      }
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate _) {
      return Optional.empty();
    }
    confirmedNanos = startNanos;
    return Optional.of(true).filter(_ -> isValid());
  }

  /** Frees the name. If that fails, the next program takes it over. Blocks. */
  void release() {
    var _ = acquired && replace(owner, null);
  }

  private boolean replace(@Nullable Owner expected, @Nullable Owner next) {
    try {
      return store.replace(name, expected, next);
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate _) {
      return false;
    }
  }
}

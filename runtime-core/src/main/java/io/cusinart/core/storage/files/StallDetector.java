package io.cusinart.core.storage.files;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Tells a disk that hangs from one that is slow or busy: writes are in progress, and none has ended
 * for {@link #LIMIT}. Thread-safe.
 */
public final class StallDetector {

  /** As long as callers wait for a disk, so that only a disk which has failed a call is stalled. */
  public static final Duration LIMIT = Duration.ofSeconds(10);

  private final LongSupplier nanos;
  private int writes;
  private long progressNanos;

  /** Creates a detector with a monotonic clock. */
  public StallDetector(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Records the start of a write. */
  public synchronized void beginWrite() {
    if (writes++ == 0) {
      progressNanos = nanos.getAsLong();
    }
  }

  /** Records the end of a write, successful or not. */
  public synchronized void endWrite() {
    writes--;
    progressNanos = nanos.getAsLong();
  }

  /** Describes the stall as part of a sentence, if the disk hangs now. */
  public synchronized Optional<String> findStall() {
    return writes > 0 && nanos.getAsLong() - progressNanos >= LIMIT.toNanos()
        ? Optional.of(
            "its disk has completed no write for %s s; check the disk".formatted(LIMIT.toSeconds()))
        : Optional.empty();
  }
}

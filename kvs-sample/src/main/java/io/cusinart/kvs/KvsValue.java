package io.cusinart.kvs;

import static java.util.Objects.requireNonNull;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.OperationResult;
import java.time.Duration;
import java.util.Optional;

/**
 * The value of a key. Immutable.
 *
 * @param version grows with each change of the key, also when it is deleted and set again. A
 *     program that holds a lock can pass it on as a fencing token
 * @param remaining remaining time to live; empty if the key does not expire
 */
public record KvsValue(Bytes bytes, long version, Optional<Duration> remaining) {

  /** Checks the parts. */
  public KvsValue {
    requireNonNull(bytes, "bytes");
    requireNonNull(remaining, "remaining");
  }

  /** Returns the value that an operation has read; empty if the key is absent. */
  static Optional<KvsValue> of(OperationResult result) {
    long millis = result.remainingMillis();
    Optional<Duration> remaining =
        millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    return Optional.ofNullable(result.value())
        .map(value -> new KvsValue(value, result.version(), remaining));
  }

  /** Returns the value as text in UTF-8. */
  public String text() {
    return bytes.toString();
  }
}

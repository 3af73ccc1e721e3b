package io.cusinart.kvs.store;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link Operation}. Immutable.
 *
 * @param value the value that was read or replaced, if it was asked for
 * @param number length of the value, new value of an integer, 1 for a new key and 0 for a replaced
 *     one, number of keys, or position from which a scan goes on (0 at the end)
 * @param version version of the key; 0 if it is absent
 * @param remainingMillis remaining time to live; -1 if the key does not expire
 * @param keys keys found by a scan
 * @param expiresAtMillis expiry in milliseconds since 1970 if it was set as such; otherwise 0
 * @param expiryChanges number of changes of the expiry since the value was set
 */
public record OperationResult(
    Status status,
    @Nullable Bytes value,
    long number,
    long version,
    long remainingMillis,
    List<Bytes> keys,
    long expiresAtMillis,
    int expiryChanges) {

  /** Ways in which an operation ends. Their order is that of the numbers in the encoding. */
  public enum Status {
    /** Carried out. */
    DONE,
    /** The key is absent. */
    ABSENT,
    /** The condition did not hold. */
    REFUSED,
    /** The value is not a number. */
    NOT_A_NUMBER,
    /** The new number would not fit into 64 bits. */
    OVERFLOW,
    /** The new value would exceed the limit for values. */
    TOO_LARGE,
    /** The store would exceed its limit. */
    FULL
  }

  /** Copies the keys. */
  public OperationResult {
    requireNonNull(status, "status");
    keys = List.copyOf(keys);
  }

  /** Creates a result without an absolute or changed expiry. */
  public OperationResult(
      Status status,
      @Nullable Bytes value,
      long number,
      long version,
      long remainingMillis,
      List<Bytes> keys) {
    this(status, value, number, version, remainingMillis, keys, 0, 0);
  }

  static OperationResult of(Status status) {
    return new OperationResult(status, null, 0, 0, -1, List.of());
  }

  static OperationResult number(long number) {
    return new OperationResult(Status.DONE, null, number, 0, -1, List.of());
  }

  OperationResult withValue(@Nullable Bytes newValue) {
    return new OperationResult(
        status, newValue, number, version, remainingMillis, keys, expiresAtMillis, expiryChanges);
  }

  OperationResult withVersion(long newVersion) {
    return new OperationResult(
        status, value, number, newVersion, remainingMillis, keys, expiresAtMillis, expiryChanges);
  }

  /** Returns whether the operation was carried out. */
  public boolean done() {
    return status == Status.DONE;
  }

  /** Returns the approximate encoded size in bytes. */
  int sizeBytes() {
    int size = 16 + (value == null ? 0 : value.length());
    for (Bytes each : keys) {
      size += each.length() + 4;
    }
    return size;
  }
}

package io.cusinart.kvs.store;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * The reply to a {@link StoreBatch}. Immutable.
 *
 * @param results results of the operations that were carried out, in their order
 */
public record BatchReply(Status status, List<OperationResult> results) {

  /** Ways in which a batch ends. Their order is that of the numbers in the encoding. */
  public enum Status {
    /** Carried out, at least the first operations. */
    DONE,
    /** A watched key has another version. Nothing was done. */
    CONFLICT,
    /** The query met an expired key. It must be sent as a command, which removes the key. */
    SEND_AS_COMMAND,
    /** The reply to an atomic batch would exceed the limit. Nothing was done. */
    REPLY_TOO_LARGE,
    /** The node that answered does not know one of the operations. Nothing was done. */
    UNKNOWN_OPERATION,
    /** An atomic batch does not fit into the memory of its shard. Nothing was done. */
    FULL,
    /** An atomic batch would make a value exceed its limit. Nothing was done. */
    VALUE_TOO_LARGE
  }

  /** Copies the results. */
  public BatchReply {
    requireNonNull(status, "status");
    results = List.copyOf(results);
  }

  /** Returns the approximate encoded size in bytes. */
  public int sizeBytes() {
    int bytes = 0;
    for (OperationResult each : results) {
      bytes += each.sizeBytes();
    }
    return bytes;
  }

  static BatchReply of(Status status) {
    return new BatchReply(status, List.of());
  }
}

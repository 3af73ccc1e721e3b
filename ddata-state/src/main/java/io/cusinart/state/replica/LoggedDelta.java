package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import java.util.function.Supplier;

/**
 * A delta in the {@link ChangeLog}, which is encoded by the first thread that needs its bytes.
 * Thread-safe without a lock: threads that race encode it twice instead of waiting for each other.
 */
final class LoggedDelta {
  private final int bytes;

  /** Is replaced by its result, which takes much less memory than the bucket. */
  private volatile Supplier<ReplicaRequest> request;

  LoggedDelta(int ordinal, Bucket delta) {
    this.bytes = delta.bytes() + delta.context().memoryBytes();
    this.request = () -> keep(new ReplicaRequest(ordinal, BucketWire.bytes(delta)));
  }

  private ReplicaRequest keep(ReplicaRequest encoded) {
    request = () -> encoded;
    return encoded;
  }

  /** Returns the approximate encoded size, which is more than half of the true one. */
  int bytes() {
    return bytes;
  }

  ReplicaRequest encode() {
    return request.get();
  }
}

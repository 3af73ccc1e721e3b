package io.cusinart.sharding.internal.protocol;

/** A request that any replica of a shard may answer, without its group. Immutable. */
public sealed interface ReadRequest {

  /** Returns the shard that the request is for. */
  int shard();

  /** Asks for the answer of the state machine's {@code watch}; an empty one ends the wait. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Watch(int shard, byte[] query, long waitMillis) implements ReadRequest {}

  /** Asks for a part of a file. */
  record Fetch(int shard, String file, long position, int length) implements ReadRequest {}

  /** Starts or continues a check of all files before a member is removed; see {@link FileCheck}. */
  record Check(int shard, long leaving) implements ReadRequest {}
}

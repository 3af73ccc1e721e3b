package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import java.util.List;

/**
 * A command to an in-memory entity. All its copies have the same caller and number.
 *
 * @param following the other commands of its batch
 */
@SuppressWarnings("ArrayRecordComponent") // Commands are never compared.
record InMemoryCommand(
    int shard, String id, long caller, long number, byte[] command, List<byte[]> following) {

  /** Maximum size of an encoded command or reply: half a frame between actor systems. */
  static final int MAX_MESSAGE_BYTES = 128 * 1_024;

  /** Returns the encoded command or reply, or throws if it is too large. */
  static byte[] requireFits(String what, byte[] encoded) {
    if (encoded.length > MAX_MESSAGE_BYTES) {
      throw new RuntimeFailure.Invalid(
          "a %s of an in-memory entity has %d bytes, the limit is %d; send it in parts"
              .formatted(what, encoded.length, MAX_MESSAGE_BYTES));
    }
    return encoded;
  }
}

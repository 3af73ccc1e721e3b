package io.cusinart.sharding.entity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.services.ProtocolFailure;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The reply of an {@link EntityStore}: a version or a negative code (8 bytes), then data.
 * Immutable.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
sealed interface StoreReply {

  long REPLIED = -1;
  long CONFLICT = -2;
  long INVALID = -3;
  long UNAVAILABLE = -4;

  /** The encoded reply of the entity. */
  record Replied(byte[] reply) implements StoreReply {}

  /** The refusal of an update that does not build on the current version. */
  record Conflict() implements StoreReply {}

  /** The leader's refusal. */
  record Refused(StoreOperation.Refusal refusal) implements StoreReply {}

  /** The confirmation of a save. */
  record Saved(long version) implements StoreReply {}

  /**
   * A stored state. In reply to a command it says that nothing was done.
   *
   * @param version increases with every save; 0 if the entity does not exist
   */
  record State(long version, byte[] data) implements StoreReply {

    static final State NONE = new State(0, new byte[0]);
  }

  default byte[] encode() {
    return switch (this) {
      case Replied(byte[] reply) -> encode(REPLIED, reply);
      case Conflict() -> encode(CONFLICT, new byte[0]);
      case Refused(var refusal) ->
          encode(refusal.temporary() ? UNAVAILABLE : INVALID, refusal.reason().getBytes(UTF_8));
      case Saved(long version) -> encode(version, new byte[0]);
      case State(long version, byte[] data) -> encode(version, data);
    };
  }

  private static byte[] encode(long version, byte[] data) {
    return ByteBuffer.allocate(Long.BYTES + data.length).putLong(version).put(data).array();
  }

  static StoreReply decode(byte[] encoded) {
    if (encoded.length < Long.BYTES) {
      throw new ProtocolFailure("%d bytes are no reply of an entity".formatted(encoded.length));
    }
    long version = ByteBuffer.wrap(encoded).getLong();
    byte[] data = Arrays.copyOfRange(encoded, Long.BYTES, encoded.length);
    if (version == INVALID || version == UNAVAILABLE) {
      return new Refused(
          new StoreOperation.Refusal(new String(data, UTF_8), version == UNAVAILABLE));
    }
    if (version < 0) {
      return version == REPLIED ? new Replied(data) : new Conflict();
    }
    return version > 0 && data.length == 0 ? new Saved(version) : new State(version, data);
  }
}

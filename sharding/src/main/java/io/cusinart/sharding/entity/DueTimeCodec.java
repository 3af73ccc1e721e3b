package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes and reads the due time of an encoded state. */
final class DueTimeCodec {

  /** Holds the milliseconds since 1970 plus one, because a field of 0 is not written. */
  private static final int FIELD = 6;

  private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE - 1);

  private DueTimeCodec() {}

  /** Asks a state for its due time. */
  static Optional<Instant> dueTimeOf(String key, Object state) {
    Optional<Instant> time = state instanceof Due due ? due.dueAt() : Optional.empty();
    if (Objects.isNull(time)) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] was not saved: dueAt() returned null; return Optional.empty() instead"
              .formatted(key));
    }
    return time;
  }

  /** Returns the encoding of a state with its due time, if it has one. */
  static byte[] append(String key, Object state, byte[] encoded) {
    return dueTimeOf(key, state).map(time -> append(toMillis(time), encoded)).orElse(encoded);
  }

  /** Returns the encoding of a state with the due time of a stored one, if that has one. */
  static byte[] keep(byte[] stored, byte[] encoded) {
    OptionalLong millis = read(stored);
    return millis.isPresent() ? append(millis.getAsLong(), encoded) : encoded;
  }

  private static byte[] append(long millis, byte[] encoded) {
    var bytes = Unpooled.buffer().writeBytes(encoded);
    new ProtobufWriter(bytes).fixed(FIELD, millis + 1);
    return ByteBufUtil.getBytes(bytes);
  }

  /** Rounds up, so that no entity is due early. */
  static long toMillis(Instant time) {
    if (time.isBefore(Instant.EPOCH)) {
      return 0;
    }
    return (time.isAfter(LATEST) ? LATEST : time.plusMillis(1).minusNanos(1)).toEpochMilli();
  }

  /** Returns the due time in milliseconds. A malformed state has none, and stops no replica. */
  static OptionalLong read(byte[] state) {
    try {
      var fields = new ProtobufReader(state);
      for (int field; (field = fields.next()) != 0; fields.skip()) {
        if (field == FIELD) {
          return OptionalLong.of(fields.fixed() - 1);
        }
      }
      return OptionalLong.empty();
    } catch (ProtocolFailure _) {
      return OptionalLong.empty();
    }
  }
}

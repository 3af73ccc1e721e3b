package io.cusinart.sharding.entity;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A command to an {@link EntityStore}. Immutable.
 *
 * <p>All kinds have the layout of a {@link Save}, and those that change no state have a negative
 * version in it; see {@code docs/internals/protocols/entities.md}.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
sealed interface StoreCommand
    permits StoreCommand.Request, StoreCommand.Update, StoreCommand.Save, StoreOperation {

  /**
   * The version field of a request, whose lower half is the fingerprint. Its first byte begins no
   * key in UTF-8.
   */
  long REQUEST = Long.MIN_VALUE;

  /** The protobuf field of a reply; a state has the fields 1, 2 and 4. */
  int REPLY_FIELD = 3;

  /** Returns the type and id of the entity. */
  String key();

  /**
   * A user's command, for the leader to execute. In the log it records that the leader has
   * declined.
   */
  record Request(String key, int fingerprint, byte[] command) implements StoreCommand {}

  /**
   * The result of a command that the leader has executed.
   *
   * @param state empty if the entity has only replied
   */
  record Update(String key, long expectedVersion, byte[] state, byte[] reply)
      implements StoreCommand {}

  /** The result of a command that the caller has executed. */
  record Save(String key, long expectedVersion, byte[] state) implements StoreCommand {}

  default byte[] encode() {
    return switch (this) {
      case Request(_, int fingerprint, byte[] command) ->
          encode(REQUEST | Integer.toUnsignedLong(fingerprint), command);
      case StoreOperation operation -> {
        var data = Unpooled.buffer();
        StoreOperation.CODEC.write(operation, new ProtobufWriter(data));
        yield new Request("", 0, ByteBufUtil.getBytes(data)).encode();
      }
      case Save(_, long version, byte[] state) -> encode(version, state);
      case Update(_, long version, byte[] state, byte[] reply) -> {
        var data = Unpooled.buffer();
        new ProtobufWriter(data).bytes(REPLY_FIELD, reply);
        yield encode(
            state.length == 0 ? ~version : version, ByteBufUtil.getBytes(data.writeBytes(state)));
      }
    };
  }

  private byte[] encode(long version, byte[] data) {
    byte[] key = key().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES + key.length + data.length)
        .putLong(version)
        .putInt(key.length)
        .put(key)
        .put(data)
        .array();
  }

  /** Returns whether a query is a {@link Request} and not a key. */
  static boolean isRequest(byte[] query) {
    return query.length >= Long.BYTES && isRequest(ByteBuffer.wrap(query).getLong());
  }

  private static boolean isRequest(long version) {
    return version >> Integer.SIZE == REQUEST >> Integer.SIZE;
  }

  /**
   * Decodes a command.
   *
   * @throws ProtocolFailure if the bytes are malformed
   */
  static StoreCommand decode(byte[] encoded) {
    ByteBuffer source = ByteBuffer.wrap(encoded);
    int start = Long.BYTES + Integer.BYTES;
    int length = encoded.length < start ? -1 : source.getInt(Long.BYTES);
    if (length < 0 || length > encoded.length - start) {
      throw new ProtocolFailure(
          "%d bytes that are no command to an entity".formatted(encoded.length));
    }
    return decode(
        new String(encoded, start, length, StandardCharsets.UTF_8),
        source.getLong(),
        Arrays.copyOfRange(encoded, start + length, encoded.length));
  }

  private static StoreCommand decode(String key, long version, byte[] data) {
    if (isRequest(version)) {
      StoreOperation operation =
          key.isEmpty() ? StoreOperation.CODEC.read(new ProtobufReader(data)) : null;
      return operation != null ? operation : new Request(key, (int) version, data);
    }
    var fields = new ProtobufReader(data);
    if (fields.next() != REPLY_FIELD) {
      return new Save(key, version, data);
    }
    byte[] reply = fields.bytes();
    return new Update(key, version < 0 ? ~version : version, fields.rest(), reply);
  }
}

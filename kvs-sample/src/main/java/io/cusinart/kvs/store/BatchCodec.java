package io.cusinart.kvs.store;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.kvs.store.StoreBatch.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes batches and their replies in the Protocol Buffers encoding. Stateless.
 *
 * <p>Commands are in the logs of replicas that may run different versions, and all must apply them
 * alike. So the meaning of a field never changes, and a new one has no effect until all replicas
 * know it; see {@link StoreStateMachine#VERSION}.
 */
public final class BatchCodec {

  private static final int OPERATION = 1;
  private static final int WATCHED = 2;
  private static final int ATOMIC = 3;
  private static final int VALUE_BYTES = 4;
  private static final int STORE_BYTES = 5;
  private static final int VERSION = 6;
  private static final int WALL_TIME = 7;

  private static final int WATCHED_KEY = 1;
  private static final int WATCHED_VERSION = 2;
  private static final int WATCHED_EXPIRY_CHANGES = 3;

  private static final int STATUS = 1;
  private static final int RESULT = 2;

  private static final int RESULT_VALUE = 2;
  private static final int RESULT_NUMBER = 3;
  private static final int RESULT_VERSION = 4;
  private static final int RESULT_REMAINING = 5;
  private static final int RESULT_KEY = 6;
  private static final int RESULT_HAS_VALUE = 7;
  private static final int RESULT_EXPIRES_AT = 8;
  private static final int RESULT_EXPIRY_CHANGES = 9;

  private BatchCodec() {}

  /** Encodes a batch. */
  public static byte[] encode(StoreBatch batch) {
    return encode(batch, 0);
  }

  static byte[] encode(StoreBatch batch, int version) {
    return encode(
        batch.sizeBytes(),
        target -> {
          for (Operation each : batch.operations()) {
            target.nested(OPERATION, inner -> OperationCodec.write(each, inner));
          }
          for (StoreBatch.Watched each : batch.watched()) {
            target.nested(
                WATCHED,
                inner ->
                    inner
                        .bytes(WATCHED_KEY, each.key().array())
                        .number(WATCHED_VERSION, each.version())
                        .number(WATCHED_EXPIRY_CHANGES, each.expiryChanges() + 1L));
          }
          target
              .flag(ATOMIC, batch.atomic())
              .number(VALUE_BYTES, limit(batch.limits().valueBytes()))
              .number(STORE_BYTES, limit(batch.limits().storeBytes()))
              .number(VERSION, version);
        });
  }

  /** Returns an encoded batch with the leader's wall-clock time appended. */
  static byte[] withWallTime(byte[] batch, long wallMillis) {
    return append(batch, encode(Long.BYTES, target -> target.fixed(WALL_TIME, wallMillis)));
  }

  /**
   * Returns an encoded batch whose memory limit, if it has one, is at most this. The field is
   * appended, and the last of its occurrences counts.
   */
  static byte[] withMemoryLimit(byte[] batch, long maxBytes) {
    long limit = Math.max(1, maxBytes);
    return memoryLimitOf(batch) > limit
        ? append(batch, encode(Long.BYTES, target -> target.number(STORE_BYTES, limit)))
        : batch;
  }

  /** Returns 0 if a batch has no limit, or is malformed. */
  private static long memoryLimitOf(byte[] batch) {
    var source = new ProtobufReader(batch);
    long limit = 0;
    try {
      for (int field; (field = source.next()) != 0; ) {
        if (field == STORE_BYTES) {
          limit = source.number();
        } else {
          source.skip();
        }
      }
      return limit;
    } catch (ProtocolFailure _) {
      return 0;
    }
  }

  private static byte[] append(byte[] batch, byte[] field) {
    byte[] joined = Arrays.copyOf(batch, batch.length + field.length);
    System.arraycopy(field, 0, joined, batch.length, field.length);
    return joined;
  }

  /** Returns 0, which is not written, for no limit. */
  private static long limit(long bytes) {
    return bytes == Long.MAX_VALUE ? 0 : bytes;
  }

  private static byte[] encode(int expectedBytes, Consumer<ProtobufWriter> content) {
    ByteBuf target = Unpooled.buffer(expectedBytes + expectedBytes / 8 + 32);
    content.accept(new ProtobufWriter(target));
    return ByteBufUtil.getBytes(target);
  }

  /**
   * Decodes a batch.
   *
   * @throws ProtocolFailure if the bytes are malformed, or come from a newer version
   */
  public static StoreBatch decode(byte[] bytes) {
    return decodeRequest(bytes).batch();
  }

  static StoreRequest decodeRequest(byte[] bytes) {
    var source = new ProtobufReader(bytes);
    var operations = new ArrayList<Operation>();
    var watched = new ArrayList<StoreBatch.Watched>();
    boolean atomic = false;
    long valueBytes = 0;
    long storeBytes = 0;
    int version = 0;
    long wallMillis = 0;
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case OPERATION -> operations.add(OperationCodec.read(source.nested()));
        case WATCHED -> watched.add(readWatched(source.nested()));
        case ATOMIC -> atomic = source.flag();
        case VALUE_BYTES -> valueBytes = source.number();
        case STORE_BYTES -> storeBytes = source.number();
        case VERSION -> version = source.smallNumber();
        case WALL_TIME -> wallMillis = source.fixed();
        default -> source.skip();
      }
    }
    if (version > StoreStateMachine.VERSION) {
      throw new ProtocolFailure(
          "commands of version %d are not known here; update this node".formatted(version));
    }
    var limits =
        new Limits(
            valueBytes == 0 ? Long.MAX_VALUE : valueBytes,
            storeBytes == 0 ? Long.MAX_VALUE : storeBytes);
    return new StoreRequest(
        new StoreBatch(operations, watched, atomic, limits), version, wallMillis);
  }

  private static StoreBatch.Watched readWatched(ProtobufReader source) {
    Bytes key = Bytes.EMPTY;
    long version = 0;
    int expiryChanges = StoreBatch.Watched.ANY_EXPIRY;
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case WATCHED_KEY -> key = Bytes.of(source.bytes());
        case WATCHED_VERSION -> version = source.number();
        case WATCHED_EXPIRY_CHANGES -> expiryChanges = (int) (source.number() - 1);
        default -> source.skip();
      }
    }
    return new StoreBatch.Watched(key, version, expiryChanges);
  }

  /** Encodes a reply. */
  public static byte[] encode(BatchReply reply) {
    return encode(
        reply.sizeBytes(),
        target -> {
          target.number(STATUS, numberOf(reply.status()));
          for (OperationResult each : reply.results()) {
            target.nested(RESULT, inner -> write(each, inner));
          }
        });
  }

  private static void write(OperationResult result, ProtobufWriter target) {
    target.number(STATUS, numberOf(result.status()));
    Bytes value = result.value();
    if (value != null) {
      target.bytes(RESULT_VALUE, value.array()).flag(RESULT_HAS_VALUE, value.length() == 0);
    }
    target
        .fixed(RESULT_NUMBER, result.number())
        .number(RESULT_VERSION, result.version())
        .number(RESULT_REMAINING, result.remainingMillis() + 1)
        .number(RESULT_EXPIRES_AT, result.expiresAtMillis())
        .number(RESULT_EXPIRY_CHANGES, result.expiryChanges());
    for (Bytes each : result.keys()) {
      target.nested(RESULT_KEY, inner -> inner.bytes(1, each.array()));
    }
  }

  /**
   * Decodes a reply.
   *
   * @throws ProtocolFailure if the bytes are malformed
   */
  public static BatchReply decodeReply(byte[] bytes) {
    var source = new ProtobufReader(bytes);
    int status = 0;
    var results = new ArrayList<OperationResult>();
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case STATUS -> status = source.smallNumber();
        case RESULT -> results.add(readResult(source.nested()));
        default -> source.skip();
      }
    }
    return new BatchReply(constant(BatchReply.Status.values(), status), results);
  }

  private static OperationResult readResult(ProtobufReader source) {
    int status = 0;
    @Nullable Bytes value = null;
    long number = 0;
    long version = 0;
    long remainingMillis = -1;
    long expiresAtMillis = 0;
    int expiryChanges = 0;
    var keys = new ArrayList<Bytes>();
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case STATUS -> status = source.smallNumber();
        case RESULT_VALUE -> value = Bytes.of(source.bytes());
        case RESULT_HAS_VALUE -> value = source.flag() ? Bytes.EMPTY : value;
        case RESULT_NUMBER -> number = source.fixed();
        case RESULT_VERSION -> version = source.number();
        case RESULT_REMAINING -> remainingMillis = source.number() - 1;
        case RESULT_EXPIRES_AT -> expiresAtMillis = source.number();
        case RESULT_EXPIRY_CHANGES -> expiryChanges = source.smallNumber();
        case RESULT_KEY -> keys.add(readKey(source.nested()));
        default -> source.skip();
      }
    }
    OperationResult.Status ended = constant(OperationResult.Status.values(), status);
    return new OperationResult(
        ended, value, number, version, remainingMillis, keys, expiresAtMillis, expiryChanges);
  }

  private static Bytes readKey(ProtobufReader source) {
    return source.next() == 1 ? Bytes.of(source.bytes()) : Bytes.EMPTY;
  }

  /** Returns the number of a constant. */
  @SuppressWarnings("EnumOrdinal") // Constants are only added at the end; golden bytes check it.
  static int numberOf(Enum<?> constant) {
    return constant.ordinal();
  }

  /** Returns the constant with this number. */
  static <E extends Enum<E>> E constant(E[] constants, int number) {
    if (number >= constants.length) {
      throw new ProtocolFailure(
          "constant %d where only %d are known; update this node"
              .formatted(number, constants.length));
    }
    return constants[number];
  }
}

package io.cusinart.core.services;

import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.RecordMappingException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A codec for records that are sent rarely: CBOR with the names of the components. Thread-safe.
 *
 * <p>A message names its class by the position in the list given to {@link #of}. So classes are
 * added at the end and never removed. Components can be added: older nodes ignore them, and newer
 * ones read null or 0 where an older node sent none. A message either reads back equal or is
 * refused when it is encoded.
 *
 * @param <M> the type of the messages
 */
public final class RecordCodec<M> implements MessageCodec<M> {

  private static final int TYPE = 1;
  private static final int BODY = 2;

  /** An encoded record. Immutable. */
  public static final class Encoded {

    private final int type;
    private final byte[] body;

    private Encoded(int type, byte[] body) {
      this.type = type;
      this.body = body;
    }

    /** Returns the approximate encoded size in bytes. */
    public int size() {
      return body.length;
    }

    /** Writes the fields of the message. */
    public void write(ProtobufWriter target) {
      target.number(TYPE, type).bytes(BODY, body);
    }
  }

  private record LastEncoding(Object message, Encoded encoded) {}

  private final List<Class<? extends M>> types;
  private final boolean reusing;
  private final boolean checking;
  private volatile @Nullable LastEncoding last;

  private RecordCodec(List<Class<? extends M>> types, boolean reusing, boolean checking) {
    this.types = types;
    this.reusing = reusing;
    this.checking = checking;
  }

  /** Creates a codec for these classes. A sealed type stands for all its variants. */
  @SafeVarargs
  @SuppressWarnings("varargs") // the array is copied
  public static <M> RecordCodec<M> of(Class<? extends M>... types) {
    return new RecordCodec<>(List.of(types), false, true);
  }

  /**
   * Returns a codec that keeps its last message, and does not encode an equal one again. It is
   * meant for a message that goes to many nodes. Its messages must be deeply immutable.
   */
  public RecordCodec<M> reusingLastEncoding() {
    return new RecordCodec<>(types, true, checking);
  }

  /**
   * Returns a codec that does not decode each message again to see if it reads back equal. It is
   * meant for frequent messages whose round trip a test has checked.
   */
  public RecordCodec<M> withoutRoundTripCheck() {
    return new RecordCodec<>(types, reusing, false);
  }

  /** Encodes the message to measure it, since the size of a record is not known otherwise. */
  @Override
  public int sizeOf(M message) {
    return encode(message).size();
  }

  @Override
  public void write(M message, ProtobufWriter target) {
    encode(message).write(target);
  }

  /**
   * Encodes a message, which can then be measured and written without encoding it again.
   *
   * @throws IllegalArgumentException if its class is not one of this codec, or has a component that
   *     would not read back equal
   */
  public Encoded encode(M message) {
    LastEncoding known = last;
    if (known != null && known.message().equals(message)) {
      return known.encoded();
    }
    Encoded encoded = encodeWithType(message);
    if (reusing) {
      last = new LastEncoding(message, encoded);
    }
    return encoded;
  }

  private Encoded encodeWithType(M message) {
    int index = types.indexOf(message.getClass());
    for (int i = 0; index < 0 && i < types.size(); i++) {
      if (types.get(i).isSealed() && types.get(i).isInstance(message)) {
        index = i;
      }
    }
    if (index < 0) {
      throw new IllegalArgumentException(
          "%s is not a message of this protocol; its classes are %s"
              .formatted(message.getClass().getName(), types));
    }
    return new Encoded(index + 1, encode(message, types.get(index)));
  }

  private <T> byte[] encode(Object message, Class<T> type) {
    var format = new RecordFormat<>(type);
    return checking
        ? format.encode(type.cast(message)).bytes()
        : format.encodeUnchecked(type.cast(message));
  }

  @Override
  public @Nullable M read(ProtobufReader source) {
    int type = 0;
    byte[] body = {};
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case TYPE -> type = source.smallNumber();
        case BODY -> body = source.bytes();
        default -> source.skip();
      }
    }
    return type < 1 || type > types.size() ? null : decode(body, types.get(type - 1));
  }

  private M decode(byte[] body, Class<? extends M> type) {
    try {
      return new RecordFormat<>(type).decode(body);
    } catch (RecordMappingException malformed) {
      throw new ProtocolFailure("a record cannot be read: " + malformed.getMessage());
    }
  }
}

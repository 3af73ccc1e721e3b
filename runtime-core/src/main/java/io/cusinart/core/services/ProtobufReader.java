package io.cusinart.core.services;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Reads the fields of one message in the Protocol Buffers encoding. Not thread-safe.
 *
 * <p>Lengths are checked against the remaining bytes before anything is allocated. Callers {@link
 * #skip} unknown fields, so that newer senders can add some.
 *
 * <p>Reads from an array, because the bounds checks of a network buffer took most of the time when
 * reading short messages.
 */
public final class ProtobufReader {

  private static final int MAX_VARINT_BYTES = 10;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Creates a value from a part of an array that the value may keep. */
  @FunctionalInterface
  public interface Part<T> {

    /** Creates the value from {@code length} bytes starting at {@code offset}. */
    T of(byte[] array, int offset, int length);
  }

  private final byte[] source;
  private final int end;

  /**
   * True if the array is not used elsewhere, so that decoded values may refer to it without
   * copying.
   */
  private final boolean owned;

  private int position;
  private int type;

  /** Creates a reader of the whole array. */
  public ProtobufReader(byte[] source) {
    this(source, 0, source.length);
  }

  /** Creates a reader of the bytes from {@code from} (inclusive) to {@code end} (exclusive). */
  public ProtobufReader(byte[] source, int from, int end) {
    this(source, from, end, false);
  }

  private ProtobufReader(byte[] source, int from, int end, boolean owned) {
    this.source = source;
    this.position = Objects.checkFromToIndex(from, end, source.length);
    this.end = end;
    this.owned = owned;
  }

  /** Creates a reader of the first {@code length} bytes of an array that is not used elsewhere. */
  public static ProtobufReader ofOwned(byte[] source, int length) {
    return new ProtobufReader(source, 0, length, true);
  }

  /**
   * Reads the number of the next field; 0 at the end of the message.
   *
   * @throws ProtocolFailure if the bytes are malformed, like all methods of this class
   */
  public int next() {
    if (position == end) {
      return 0;
    }
    long tag = varint();
    type = (int) tag & (1 << ProtobufWriter.TYPE_BITS) - 1;
    long field = tag >>> ProtobufWriter.TYPE_BITS;
    if (field < 1 || field > 1_000) {
      throw new ProtocolFailure("a field of number %d".formatted(field));
    }
    return (int) field;
  }

  /** Returns the number of bytes that have not been read. */
  public int remaining() {
    return end - position;
  }

  /** Returns the number of the next field without reading it; 0 at the end of the message. */
  public int peek() {
    int before = position;
    int field = next();
    position = before;
    return field;
  }

  /** Reads a non-negative varint. */
  public long number() {
    requireType(ProtobufWriter.VARINT);
    long value = varint();
    if (value < 0) {
      throw new ProtocolFailure("a negative number where none is allowed");
    }
    return value;
  }

  /** Reads a non-negative varint that fits an {@code int}. */
  public int smallNumber() {
    long value = number();
    if (value > Integer.MAX_VALUE) {
      throw new ProtocolFailure(
          "the number %d where at most %d is allowed".formatted(value, Integer.MAX_VALUE));
    }
    return (int) value;
  }

  /** Reads a number of eight bytes. */
  public long fixed() {
    requireType(ProtobufWriter.FIXED_64);
    return (long) LONG.get(source, advance(Long.BYTES));
  }

  /** Reads a floating-point number. */
  public double real() {
    return Double.longBitsToDouble(fixed());
  }

  /** Reads a boolean. */
  public boolean flag() {
    return number() != 0;
  }

  /** Reads a byte array, copied from the message. */
  public byte[] bytes() {
    int from = advanceOverBytes();
    return Arrays.copyOfRange(source, from, position);
  }

  /** Reads bytes into a value, copying them only if the message's array is shared. */
  public <T> T bytes(Part<T> part) {
    int from = advanceOverBytes();
    int length = position - from;
    return owned
        ? part.of(source, from, length)
        : part.of(Arrays.copyOfRange(source, from, position), 0, length);
  }

  /** Reads a nested message. */
  public ProtobufReader nested() {
    int from = advanceOverBytes();
    return new ProtobufReader(source, from, position);
  }

  /**
   * Reads a packed list of varints. Each element takes at least one byte, so the length of the list
   * needs no separate limit.
   */
  public List<Integer> numbers() {
    ProtobufReader packed = nested();
    var numbers = new ArrayList<Integer>();
    while (packed.position < packed.end) {
      long value = packed.varint();
      if (value < 0 || value > Integer.MAX_VALUE) {
        throw new ProtocolFailure("a number in a list that does not fit");
      }
      numbers.add((int) value);
    }
    return numbers;
  }

  /** Reads a string in UTF-8. */
  public String text() {
    int from = advanceOverBytes();
    return new String(source, from, position - from, StandardCharsets.UTF_8);
  }

  /** Reads all remaining bytes, copied from the message. */
  public byte[] rest() {
    int from = position;
    position = end;
    return Arrays.copyOfRange(source, from, end);
  }

  /** Skips the value of the field whose number was read last. */
  public void skip() {
    switch (type) {
      case ProtobufWriter.VARINT -> varint();
      case ProtobufWriter.FIXED_64 -> advance(Long.BYTES);
      case ProtobufWriter.BYTES -> advanceOverBytes();
      case ProtobufWriter.FIXED_32 -> advance(Integer.BYTES);
      default -> throw new ProtocolFailure("a field of type %d".formatted(type));
    }
  }

  /** Advances by {@code bytes} and returns the position before. */
  private int advance(int bytes) {
    if (end - position < bytes) {
      throw truncated(bytes, end - position);
    }
    int from = position;
    position += bytes;
    return from;
  }

  private static ProtocolFailure truncated(int needed, int remaining) {
    return new ProtocolFailure("%d bytes are needed where %d remain".formatted(needed, remaining));
  }

  private int advanceOverBytes() {
    requireType(ProtobufWriter.BYTES);
    long length = varint();
    if (length < 0 || length > end - position) {
      throw new ProtocolFailure(
          "a field of %s bytes where %d remain"
              .formatted(Long.toUnsignedString(length), end - position));
    }
    return advance((int) length);
  }

  private void requireType(int wanted) {
    if (type != wanted) {
      throw new ProtocolFailure("a field of type %d where %d is expected".formatted(type, wanted));
    }
  }

  /** Reads a varint of 1 to 10 bytes, each of which has seven bits of the value. */
  public long varint() {
    if (position < end && source[position] >= 0) {
      return source[position++];
    }
    return longVarint();
  }

  private long longVarint() {
    long value = 0;
    for (int at = position, shift = 0; shift < 7 * MAX_VARINT_BYTES; shift += 7) {
      if (at == end) {
        throw truncated(1, 0);
      }
      byte next = source[at++];
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        position = at;
        return value;
      }
    }
    throw new ProtocolFailure("a number that does not end");
  }
}

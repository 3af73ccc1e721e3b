package io.cusinart.core.serialization;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.cusinart.core.internal.handles.Captures;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * The encoded bytes of a user's value, as a component of a {@link WireMessage}. Written as a CBOR
 * byte string. Immutable by convention, with equality by content.
 *
 * <p>A payload refers to a part of an array that it does not copy, because copying each input and
 * result at every step would cost more than all other steps together. The creator of a payload must
 * not modify the array afterwards.
 */
public final class Payload {

  /** An empty payload. */
  public static final Payload EMPTY = new Payload(new byte[0]);

  private final byte[] array;
  private final int offset;
  private final int size;
  private final long[] classes;
  private final Captures captures;

  /** Creates a payload of an array, which must not be modified afterwards. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public Payload(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  /**
   * Creates a payload of {@code size} bytes from {@code offset} on. The whole array must not be
   * modified afterwards.
   */
  public Payload(byte[] array, int offset, int size) {
    this(array, offset, size, SmallLongSet.NONE);
  }

  /** Creates a payload that was encoded on this node, with the fingerprints of its classes. */
  Payload(byte[] array, int offset, int size, long[] classes) {
    this(array, offset, size, classes, Captures.NONE);
  }

  private Payload(byte[] array, int offset, int size, long[] classes, Captures captures) {
    Objects.checkFromIndexSize(offset, size, array.length);
    this.array = array;
    this.offset = offset;
    this.size = size;
    this.classes = classes;
    this.captures = captures;
  }

  /**
   * Returns the handles in the value. Like {@link #classes}, they are known only to its encoder.
   */
  public Captures captures() {
    return captures;
  }

  /** Returns a payload with the same bytes and these handles. */
  public Payload withCaptures(Captures other) {
    return captures.equals(other) ? this : new Payload(array, offset, size, classes, other);
  }

  /** Returns a payload with the same bytes that also needs the classes of another one. */
  Payload withClassesOf(Payload other) {
    long[] both = LongStream.concat(Arrays.stream(classes), Arrays.stream(other.classes)).toArray();
    return new Payload(array, offset, size, both, captures);
  }

  /**
   * Returns the {@link ClassFingerprint}s of the application classes needed to decode this payload.
   * The array must not be modified. They are known only on the node that encoded the payload: they
   * are not sent and are ignored by {@link #equals}.
   */
  public long[] classes() {
    return classes;
  }

  /**
   * Returns the bytes, which must not be modified. They are copied if they are only a part of their
   * array.
   */
  @JsonValue
  public byte[] bytes() {
    return size == array.length ? array : Arrays.copyOfRange(array, offset, offset + size);
  }

  /**
   * Returns the array that contains the bytes, which must not be modified. They begin at {@link
   * #offset}.
   */
  public byte[] array() {
    return array;
  }

  /** Returns the index of the first byte in {@link #array}. */
  public int offset() {
    return offset;
  }

  /** Returns the number of bytes. */
  public int size() {
    return size;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Payload payload
        && Arrays.equals(
            array,
            offset,
            offset + size,
            payload.array,
            payload.offset,
            payload.offset + payload.size);
  }

  @Override
  public int hashCode() {
    if (size == array.length) {
      return Arrays.hashCode(array);
    }
    int hash = 1;
    for (int i = offset; i < offset + size; i++) {
      hash = 31 * hash + array[i];
    }
    return hash;
  }

  /** Returns only the size, because the content may be large or confidential. */
  @Override
  public String toString() {
    return "Payload[" + size + " bytes]";
  }
}

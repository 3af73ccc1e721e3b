package io.cusinart.kvs.store;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A sequence of bytes: a key or a value. Immutable, as long as nobody changes the array. */
public final class Bytes implements Comparable<Bytes> {

  /** No bytes. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] array;

  @SuppressWarnings("UnusedMethod") // The codec of tasks calls it, and then sets the field.
  private Bytes() {
    this(new byte[0]);
  }

  private Bytes(byte[] array) {
    this.array = array;
  }

  /**
   * Returns the bytes of this array, which is not copied. It may be modified once the call of the
   * client that got these bytes has returned.
   */
  public static Bytes of(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array);
  }

  /** Returns a text in UTF-8. */
  public static Bytes of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the array, which must not be modified. */
  public byte[] array() {
    return array;
  }

  /** Returns the number of bytes. */
  public int length() {
    return array.length;
  }

  /** Orders by unsigned bytes; a prefix comes first. */
  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(array, other.array);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  /** Returns the bytes as text in UTF-8. */
  @Override
  public String toString() {
    return new String(array, StandardCharsets.UTF_8);
  }
}

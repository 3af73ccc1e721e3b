package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.ElementTag;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A stored element of another version of a class, with the hash that it was stored under. A worker
 * passes it to {@link ElementKey#isEqual} like a candidate, because only the caller has the classes
 * to tell if an edit has changed the hash. Stateless.
 */
public final class HashProbe {

  /** No encoded value begins with these bytes. */
  private static final long PREFIX = -1;

  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private HashProbe() {}

  public static EncodedValue of(EncodedValue element, long tag) {
    var bytes = ByteBuffer.wrap(new byte[HEADER_BYTES + element.size()]);
    return new EncodedValue(
        bytes.putLong(PREFIX).putInt(ElementTag.hashOf(tag)).put(element.array()).array());
  }

  static boolean isProbe(EncodedValue candidate) {
    return candidate.size() > HEADER_BYTES
        && ByteBuffer.wrap(candidate.array()).getLong() == PREFIX;
  }

  /**
   * Checks that the element of a probe has its stored hash.
   *
   * @throws RuntimeFailure.Invalid if it has another, or cannot be read
   */
  static void check(ValueCodec values, EncodedValue probe) {
    byte[] bytes = probe.array();
    Object element =
        values.decode(new EncodedValue(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length)));
    if (ElementTag.hashOf(ElementHash.tagOf(element))
        != ByteBuffer.wrap(bytes).getInt(Long.BYTES)) {
      throw new RuntimeFailure.Invalid(
          "a large set or map cannot find the elements that another version of %s has stored, because this version lacks one of their components or fills in a new one; copy the result of get() to a new name"
              .formatted(element.getClass().getName()));
    }
  }
}

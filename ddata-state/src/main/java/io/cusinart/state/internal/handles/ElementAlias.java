package io.cusinart.state.internal.handles;

import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.ElementTag;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A stored element whose hash differs from the one that the caller's build gives it, because a
 * constructor or {@code equals} was edited, or the zone rules differ. Immutable.
 *
 * @param tag the stored {@link ElementTag}
 */
public record ElementAlias(EncodedValue element, long tag) {
  /** No encoded value or {@link HashProbe} begins with these bytes. */
  private static final long PREFIX = -2;

  private static final int HEADER_BYTES = 2 * Long.BYTES;

  /** Returns true if an entry with this stored tag is found by its hash. */
  static boolean isPossible(long storedTag) {
    return storedTag != ElementTag.NONE && !ElementTag.hasOneEncoding(storedTag);
  }

  /** Returns true if the current tag of an element does not lead to its entry. */
  static boolean isNeeded(long storedTag, long currentTag) {
    return isPossible(storedTag) && ElementTag.hashOf(storedTag) != ElementTag.hashOf(currentTag);
  }

  /** Returns the form in which a client lists this alias among the equal elements. */
  public byte[] toBytes() {
    return ByteBuffer.wrap(new byte[HEADER_BYTES + element.size()])
        .putLong(PREFIX)
        .putLong(tag)
        .put(element.array())
        .array();
  }

  /** Returns the aliases among the equal elements that a client has sent. */
  public static List<ElementAlias> allIn(List<byte[]> equal) {
    return equal.isEmpty()
        ? List.of()
        : equal.stream()
            .filter(each -> each.length > HEADER_BYTES && ByteBuffer.wrap(each).getLong() == PREFIX)
            .map(each ->
                new ElementAlias(
                    new EncodedValue(Arrays.copyOfRange(each, HEADER_BYTES, each.length)),
                    ByteBuffer.wrap(each).getLong(Long.BYTES)))
            .toList();
  }
}

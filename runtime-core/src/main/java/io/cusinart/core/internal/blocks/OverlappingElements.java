package io.cusinart.core.internal.blocks;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a block whose elements have objects in common. Each element is returned in the
 * state in which it was stored: if the caller has modified a common object through an earlier
 * element, the block is decoded again, and the remaining elements are copies. Not thread-safe.
 */
final class OverlappingElements implements Iterator<@Nullable Object> {

  private static final long UNKNOWN = -1;

  private final UserObjectCodec codec;
  private final Supplier<List<?>> decoder;
  private List<@Nullable Object> elements;

  /** The checksum of each stored element, or null if copies are returned. */
  private long @Nullable [] checksums;

  private int next;

  /**
   * Creates an iterator over a decoded block.
   *
   * @param decoder decodes the block again
   * @param copies true to return copies from the start
   */
  OverlappingElements(
      List<?> block, Supplier<List<?>> decoder, UserObjectCodec codec, boolean copies) {
    this.codec = codec;
    this.decoder = decoder;
    this.elements = new ArrayList<>(block);
    this.checksums = copies ? null : block.stream().mapToLong(this::checksumOf).toArray();
  }

  @Override
  public boolean hasNext() {
    return next < elements.size();
  }

  @Override
  public @Nullable Object next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    int index = next++;
    if (checksums != null) {
      if (checksums[index] != UNKNOWN && checksums[index] == checksumOf(elements.get(index))) {
        return elements.get(index);
      }
      checksums = null;
      elements = new ArrayList<>(decoder.get());
    }
    Payload encoded = tryEncode(elements.get(index));
    return encoded == null ? decoder.get().get(index) : codec.decode(encoded);
  }

  private long checksumOf(@Nullable Object element) {
    Payload encoded = tryEncode(element);
    if (encoded == null) {
      return UNKNOWN;
    }
    var checksum = new CRC32C();
    checksum.update(encoded.array(), encoded.offset(), encoded.size());
    return checksum.getValue();
  }

  /** Returns null if the caller or a {@code readResolve} has added something unserializable. */
  private @Nullable Payload tryEncode(@Nullable Object element) {
    try {
      return codec.pack(element);
    } catch (RuntimeFailure.Invalid _) {
      return null;
    }
  }
}

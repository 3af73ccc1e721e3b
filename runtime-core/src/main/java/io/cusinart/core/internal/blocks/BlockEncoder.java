package io.cusinart.core.internal.blocks;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.blocks.ResultWriter.UnencodableException;
import io.cusinart.core.internal.handles.ListEncoder;
import io.cusinart.core.internal.handles.TimeFormat;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.ArrayList;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the elements of several parts into blocks. Not thread-safe.
 *
 * <p>A block is a list, which names each class only once. Each element is encoded at once, so the
 * caller may reuse its objects. The length of the lists follows the size of the elements. It
 * depends on nothing else, so equal elements always yield equal bytes. A result that a node of
 * another version computes again must match too, so do not change how the length is chosen.
 */
final class BlockEncoder implements AutoCloseable {

  private static final int MAX_BLOCK_ELEMENTS = 1_024;

  /** A block of unexpectedly large elements ends at this multiple of its intended size. */
  private static final int MAX_BLOCK_EXCESS = 16;

  /** The receiver of complete blocks. */
  interface Sink {
    /** Takes a block, which is {@code unordered} if it contains a hashed set or map. */
    void append(int part, Payload block, boolean unordered);
  }

  private final UserObjectCodec codec;
  private final TimeFormat times;
  private final int partCount;
  private final int blockBytes;
  private final Sink sink;
  private final ListEncoder blocks;
  private int blockElements = 1;

  /** Creates an encoder of blocks of about this size. It must be closed once. */
  BlockEncoder(UserObjectCodec codec, TimeFormat times, int partCount, int blockBytes, Sink sink) {
    this.codec = codec;
    this.times = times;
    this.partCount = partCount;
    this.blockBytes = blockBytes;
    this.sink = sink;
    this.blocks = codec.listWriter(partCount, times);
  }

  /**
   * Adds an element to the open block of a part.
   *
   * @throws UnencodableException if the element cannot be encoded, or the part does not exist
   */
  void add(int part, @Nullable Object element) {
    if (part < 0 || part >= partCount) {
      throw new UnencodableException(
          "partOf must return 0 to %s but has returned %s".formatted(partCount - 1, part));
    }
    if (!blocks.tryAdd(part, element)) {
      endBlock(part);
      if (!blocks.tryAdd(part, element)) {
        writeAlone(part, element);
      }
    }
    if (blocks.countOf(part) >= blockElements
        || blocks.sizeOf(part) >= (long) MAX_BLOCK_EXCESS * blockBytes) {
      endBlock(part);
    }
  }

  /** Ends the open blocks of all parts. */
  void flush() {
    for (int part = 0; part < partCount; part++) {
      endBlock(part);
    }
  }

  /** Stores an element that only just fits into a block, or reports why it cannot be encoded. */
  private void writeAlone(int part, @Nullable Object element) {
    Payload encoded;
    try {
      encoded = codec.pack(new ArrayList<>(Collections.singletonList(element)), times);
    } catch (RuntimeFailure.Invalid refused) {
      throw new UnencodableException(
          "an element of part %s cannot be stored: %s".formatted(part, refused.getMessage()));
    }
    sink.append(part, encoded, encoded.captures().unordered());
  }

  private void endBlock(int part) {
    blocks.take(part).ifPresent(block -> writeBlock(part, block));
  }

  private void writeBlock(int part, ListEncoder.Encoded block) {
    long fitting = (long) blockBytes * block.count() / block.bytes().length;
    blockElements = Math.clamp(fitting, 1, Math.min(2 * blockElements, MAX_BLOCK_ELEMENTS));
    sink.append(part, new Payload(block.bytes()), block.unordered());
  }

  @Override
  public void close() {
    blocks.close();
  }
}

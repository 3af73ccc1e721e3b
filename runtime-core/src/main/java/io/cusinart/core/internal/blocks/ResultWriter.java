package io.cusinart.core.internal.blocks;

import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.handles.ListEncoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the result of one attempt into the store of its node. Not thread-safe.
 *
 * <p>The elements of {@link Parts} are encoded in lists, which name each class only once. Each
 * element is encoded before the next one is produced, so the stream may reuse its objects. The
 * length of the lists follows the size of the elements, so that about 2 MiB wait to be stored. It
 * depends on nothing else, so equal elements always yield equal bytes. A result that a node of
 * another version computes again must match too, so do not change how the length is chosen.
 */
final class ResultWriter implements AutoCloseable {

  private static final int BUFFERED_BYTES = 2 << 20;
  private static final int MIN_BLOCK_BYTES = 256;
  private static final int MAX_BLOCK_BYTES = 64 * 1_024;
  private static final int MAX_BLOCK_ELEMENTS = 1_024;

  /** A block of unexpectedly large elements ends at this multiple of its intended size. */
  private static final int MAX_BLOCK_EXCESS = 16;

  /** Thrown for a result that can never be stored, as opposed to the exceptions of its stream. */
  static final class UnencodableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnencodableException(String message) {
      super(message, null, false, false);
    }
  }

  private final BlockStore store;
  private final UserObjectCodec codec;
  private final TaskContext task;
  private final StoredValue value;
  private final long[] sizes;
  private final CRC32C[] checksums;
  private final boolean[] unordered;
  private final int blockBytes;
  private int blockElements = 1;

  ResultWriter(BlockStore store, UserObjectCodec codec, TaskContext task, int partCount) {
    this.store = store;
    this.codec = codec;
    this.task = task;
    var key = new BlockKey(task.id(), task.attempt(), BlockKey.ALL);
    this.value = new StoredValue(key, partCount, StoredValue.Kind.ORIGINAL);
    this.sizes = new long[partCount];
    this.checksums = Stream.generate(CRC32C::new).limit(partCount).toArray(CRC32C[]::new);
    this.unordered = new boolean[partCount];
    this.blockBytes = Math.clamp(BUFFERED_BYTES / partCount, MIN_BLOCK_BYTES, MAX_BLOCK_BYTES);
  }

  /** Stores a result without parts, and returns its bytes if it is small. */
  byte @Nullable [] writeWhole(@Nullable Object result) {
    Payload encoded;
    try {
      encoded = codec.pack(result);
    } catch (RuntimeFailure.Invalid refused) {
      throw new UnencodableException("the result cannot be stored: " + refused.getMessage());
    }
    append(0, encoded);
    return encoded.size() <= ResultSummary.MAX_SMALL_BYTES ? encoded.bytes() : null;
  }

  /** Reads the elements to their end, and stores them. */
  <E> void writeParts(Parts<E> parts) {
    try (ListEncoder blocks = codec.listWriter(sizes.length)) {
      parts
          .elements()
          .sequential()
          .forEachOrdered(element -> add(blocks, parts.partOf().applyAsInt(element), element));
      for (int part = 0; part < sizes.length; part++) {
        endBlock(blocks, part);
      }
    }
  }

  private void add(ListEncoder blocks, int part, @Nullable Object element) {
    if (part < 0 || part >= sizes.length) {
      throw new UnencodableException(
          "partOf must return 0 to %s but has returned %s".formatted(sizes.length - 1, part));
    }
    if (!blocks.tryAdd(part, element)) {
      endBlock(blocks, part);
      if (!blocks.tryAdd(part, element)) {
        writeAlone(part, element);
      }
    }
    if (blocks.countOf(part) >= blockElements
        || blocks.sizeOf(part) >= (long) MAX_BLOCK_EXCESS * blockBytes) {
      endBlock(blocks, part);
    }
  }

  /** Stores an element that only just fits into a block, or reports why it cannot be encoded. */
  private void writeAlone(int part, @Nullable Object element) {
    Payload encoded;
    try {
      encoded = codec.pack(new ArrayList<>(Collections.singletonList(element)));
    } catch (RuntimeFailure.Invalid refused) {
      throw new UnencodableException(
          "an element of part %s cannot be stored: %s".formatted(part, refused.getMessage()));
    }
    append(part, encoded);
  }

  private void endBlock(ListEncoder blocks, int part) {
    blocks.take(part).ifPresent(block -> writeBlock(part, block));
  }

  private void writeBlock(int part, ListEncoder.Encoded block) {
    long fitting = (long) blockBytes * block.count() / block.bytes().length;
    blockElements = Math.clamp(fitting, 1, Math.min(2 * blockElements, MAX_BLOCK_ELEMENTS));
    unordered[part] |= block.unordered();
    append(part, new Payload(block.bytes()));
  }

  private void append(int part, Payload block) {
    requireNotCancelled();
    sizes[part] += block.size();
    checksums[part].update(block.array(), block.offset(), block.size());
    unordered[part] |= block.captures().unordered();
    store.append(value, part, block, true);
  }

  private void requireNotCancelled() {
    if (task.cancelled()) {
      // The computation may have returned early, with a result that no other task must read.
      throw new CancellationException("the task was cancelled");
    }
  }

  /** Makes the result available to readers, and describes it. */
  ResultSummary publish(boolean hasParts, byte @Nullable [] small, boolean spilling) {
    requireNotCancelled();
    store.publish(value);
    int[] sums = Arrays.stream(checksums).mapToInt(crc -> (int) crc.getValue()).toArray();
    return new ResultSummary(task.attempt(), hasParts, sizes, sums, unordered, small, spilling);
  }

  /** Deletes the result unless it was published. */
  @Override
  public void close() {
    store.unpin(value);
  }
}

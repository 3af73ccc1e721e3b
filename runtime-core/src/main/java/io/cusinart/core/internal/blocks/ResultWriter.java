package io.cusinart.core.internal.blocks;

import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.handles.TimeFormat;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the result of one attempt into the store of its node. Not thread-safe.
 *
 * <p>The elements of {@link Parts} are encoded in blocks of such a size that about 2 MiB wait to be
 * stored. A result that a node of another version computes again must have the same bytes, so do
 * not change how the size is chosen.
 */
final class ResultWriter implements AutoCloseable {

  private static final int BUFFERED_BYTES = 2 << 20;
  private static final int MIN_BLOCK_BYTES = 256;
  private static final int MAX_BLOCK_BYTES = 64 * 1_024;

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
      encoded = codec.pack(result, TimeFormat.UTC);
    } catch (RuntimeFailure.Invalid refused) {
      throw new UnencodableException("the result cannot be stored: " + refused.getMessage());
    }
    append(0, encoded, encoded.captures().unordered());
    return encoded.size() <= ResultSummary.MAX_SMALL_BYTES ? encoded.bytes() : null;
  }

  /** Reads the elements to their end, and stores them. */
  <E> void writeParts(Parts<E> parts) {
    try (var blocks =
        new BlockEncoder(codec, TimeFormat.UTC, sizes.length, blockBytes, this::append)) {
      parts
          .elements()
          .sequential()
          .forEachOrdered(element -> blocks.add(parts.partOf().applyAsInt(element), element));
      blocks.flush();
    }
  }

  private void append(int part, Payload block, boolean unorderedBlock) {
    requireNotCancelled();
    sizes[part] += block.size();
    checksums[part].update(block.array(), block.offset(), block.size());
    unordered[part] |= unorderedBlock;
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

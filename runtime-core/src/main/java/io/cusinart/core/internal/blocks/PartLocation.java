package io.cusinart.core.internal.blocks;

import io.cusinart.api.TaskId;
import io.cusinart.core.internal.handles.ResultRef;
import org.jspecify.annotations.Nullable;

/**
 * One part of a shared result, or a result without parts, with the nodes that have it. Immutable by
 * convention.
 *
 * @param result the first run of the result's task, by which handles know it
 * @param partCount the number of parts of the result; 0 if it has none
 * @param checksum the CRC32C of the bytes
 * @param holders incarnations, in the order in which they are tried
 * @param keep whether the reader keeps its copy until the owner releases it
 * @param value the bytes of a small result, which then need not be fetched
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record PartLocation(
    TaskId result,
    BlockKey key,
    int partCount,
    long size,
    int checksum,
    long[] holders,
    boolean keep,
    byte @Nullable [] value) {

  /** Returns the name by which handles refer to these bytes. */
  public ResultRef ref() {
    return new ResultRef(result, partCount == 0 ? ResultRef.WHOLE : key.part());
  }

  /** Returns this part as one that only this node serves. */
  public PartLocation servedBy(long holder) {
    return new PartLocation(
        result, key, partCount, size, checksum, new long[] {holder}, false, null);
  }

  /** Returns a copy that contains the bytes. */
  public PartLocation withValue(byte[] bytes) {
    return new PartLocation(result, key, partCount, size, checksum, new long[0], keep, bytes);
  }
}

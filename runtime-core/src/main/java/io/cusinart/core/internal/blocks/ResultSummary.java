package io.cusinart.core.internal.blocks;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The reply of a task whose result stays on its worker. A result without parts is described as one
 * part. Immutable by convention.
 *
 * @param attempt the number of the attempt that has stored the result
 * @param checksums the CRC32C of each part
 * @param unordered whether each part contains a hashed set or map
 * @param value the bytes of a {@linkplain #isSmall small} result
 * @param spilling whether the worker has recently written results to disk
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ResultSummary(
    int attempt,
    boolean hasParts,
    long[] sizes,
    int[] checksums,
    boolean[] unordered,
    byte @Nullable [] value,
    boolean spilling) {

  static final int MAX_SMALL_BYTES = 16 * 1_024;

  /** Returns the encoded size of all parts. */
  public long bytes() {
    return Arrays.stream(sizes).sum();
  }

  /** Returns the number of parts, which is 0 for a result without parts. */
  public int partCount() {
    return hasParts ? sizes.length : 0;
  }

  /** Returns whether the result also returns to its owner, which sends it along with tasks. */
  public boolean isSmall() {
    return !hasParts && sizes[0] <= MAX_SMALL_BYTES;
  }

  /** Returns a copy without the bytes of a small result. */
  public ResultSummary withoutValue() {
    return new ResultSummary(attempt, hasParts, sizes, checksums, unordered, null, spilling);
  }

  /**
   * Returns whether two runs have computed the same. The order of hashed sets and maps may differ
   * between JVMs, so only the sizes of parts that contain them are compared.
   */
  public boolean matches(ResultSummary other) {
    return hasParts == other.hasParts
        && Arrays.equals(sizes, other.sizes)
        && IntStream.range(0, sizes.length)
            .allMatch(
                i -> checksums[i] == other.checksums[i] || (unordered[i] && other.unordered[i]));
  }
}

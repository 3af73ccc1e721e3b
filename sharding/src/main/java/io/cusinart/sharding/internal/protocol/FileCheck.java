package io.cusinart.sharding.internal.protocol;

import io.cusinart.core.records.RecordFormat;
import java.util.List;

/**
 * The progress of a replica's check of its files: the answer to {@link ReadRequest.Check}.
 * Immutable.
 *
 * @param unchecked the number of files that the check has not reached yet
 * @param damaged the files that could not be repaired so far, at most {@link #MAX_DAMAGED}
 */
public record FileCheck(int unchecked, List<String> damaged) {

  /** The result of a replica without files, or without damage. */
  public static final FileCheck PASSED = new FileCheck(0, List.of());

  /** The length at which the list of damaged files is cut. */
  public static final int MAX_DAMAGED = 1_000;

  private static final RecordFormat<FileCheck> FORMAT = new RecordFormat<>(FileCheck.class);

  /** Copies the list. */
  public FileCheck {
    damaged = List.copyOf(damaged.subList(0, Math.min(damaged.size(), MAX_DAMAGED)));
  }

  public byte[] encode() {
    return FORMAT.encode(this).bytes();
  }

  /**
   * Decodes an answer.
   *
   * @throws IllegalArgumentException if the bytes are malformed
   */
  public static FileCheck decode(byte[] bytes) {
    return FORMAT.decode(bytes);
  }
}

package io.cusinart.core.shared;

import java.util.HashMap;
import java.util.Map;

/**
 * The shared values that the lineage of shared results refers to. Their release is postponed until
 * it no longer does. Thread-safe.
 */
final class RetainedValues {

  private final Map<Long, Integer> references = new HashMap<>();
  private final Map<Long, Integer> closedSizes = new HashMap<>();
  private long closedBytes;

  synchronized void retain(long id) {
    references.merge(id, 1, Integer::sum);
  }

  /** Removes a reference. Returns whether the value was closed and must be released now. */
  synchronized boolean release(long id) {
    if (references.computeIfPresent(id, (_, count) -> count == 1 ? null : count - 1) != null) {
      return false;
    }
    Integer bytes = closedSizes.remove(id);
    closedBytes -= bytes == null ? 0 : bytes;
    return bytes != null;
  }

  /** Records that a value was closed. Returns whether its release is postponed. */
  synchronized boolean postponeRelease(long id, int bytes) {
    boolean retained = references.containsKey(id);
    if (retained && closedSizes.putIfAbsent(id, bytes) == null) {
      closedBytes += bytes;
    }
    return retained;
  }

  /** Returns the size of the values whose release is postponed. */
  synchronized long closedBytes() {
    return closedBytes;
  }
}

package io.cusinart.childjvms.isolation;

import com.typesafe.config.Config;

/** The settings {@code cusinart.isolation}, which {@code reference.conf} describes. Immutable. */
public record IsolationSettings(int maxChildren, long heapBytes) {
  static final String HEAP = "cusinart.isolation.heap";
  private static final String MAX_CHILDREN = "cusinart.isolation.max-children";
  private static final int MOST_CHILDREN = 1_024;

  /** Throws {@link IllegalArgumentException} if a value is out of range. */
  public IsolationSettings {
    if (maxChildren < 0 || maxChildren > MOST_CHILDREN) {
      throw new IllegalArgumentException(
          "%s must be 0 to %s but is %s".formatted(MAX_CHILDREN, MOST_CHILDREN, maxChildren));
    }
    if (heapBytes != 0 && heapBytes < ChildMemory.MIN_HEAP_BYTES) {
      throw new IllegalArgumentException(
          "%s must be 0 or at least 64 MiB but is %s bytes".formatted(HEAP, heapBytes));
    }
  }

  /** Reads and validates the settings. */
  public static IsolationSettings from(Config config) {
    return new IsolationSettings(config.getInt(MAX_CHILDREN), config.getBytes(HEAP));
  }
}

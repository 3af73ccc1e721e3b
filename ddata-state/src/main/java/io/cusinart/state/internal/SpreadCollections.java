package io.cusinart.state.internal;

import io.cusinart.state.crdt.EntryKey;
import java.util.Set;
import java.util.stream.IntStream;

/** Locates the spread sets and maps of a replica by the index of their home bucket. Thread-safe. */
public interface SpreadCollections {
  /**
   * A change to a set or map.
   *
   * @param version the number of changes to all collections with the same home
   * @param part the index of the changed bucket
   */
  record Change(long version, int part) {}

  /** Returns the last change to any collection with this home, whether or not it is spread. */
  Change lastChange(boolean durable, int home);

  /** Returns true if another worker has ever reported a spread collection with this home. */
  boolean wasReported(boolean durable, int home);

  /** Returns the spread collections with this home. */
  Set<EntryKey> namesAt(boolean durable, int home);

  /** Returns the indexes of the buckets, other than its home, that have entries of a collection. */
  IntStream partsOf(EntryKey name, boolean durable, int home);
}

package io.cusinart.state.internal;

import io.cusinart.state.crdt.EntryKey;
import java.util.Set;
import java.util.stream.IntStream;

/** Locates the spread sets and maps of a replica by the index of their home bucket. Thread-safe. */
public interface SpreadCollections {

  /** Returns true if another worker has ever reported a spread collection with this home. */
  boolean wasReported(boolean durable, int home);

  /** Returns the spread collections with this home. */
  Set<EntryKey> namesAt(boolean durable, int home);

  /** Returns the indexes of the buckets, other than its home, that have entries of a collection. */
  IntStream partsOf(EntryKey name, boolean durable, int home);
}

package io.cusinart.files.internal.text;

import io.cusinart.files.ObjectStore;
import io.cusinart.files.Split;
import java.io.InputStream;
import java.util.function.Function;

/** A store that can locate many small objects with one query. Thread-safe. */
public interface NeighbourSource {

  /**
   * Returns a function like {@link ObjectStore#open(Split)} for splits in about the order of their
   * keys. It may still read an object that was replaced in the last second.
   *
   * @param count the number of objects that are likely to be read
   */
  Function<Split, InputStream> openNeighbours(int count);

  /** Returns the fastest way in which a store opens a number of neighbouring splits. */
  static Function<Split, InputStream> openerOf(ObjectStore store, int count) {
    // The first object costs two queries.
    return count > 2 && store instanceof NeighbourSource source
        ? source.openNeighbours(count)
        : store::open;
  }
}

package io.cusinart.state.crdt;

import io.cusinart.state.crdt.internal.ElementTag;

/**
 * The properties that all set and map entries of a bucket have, so that a reader need not look at
 * each one. Immutable.
 *
 * @param permanent no write of an entry has a time to live
 * @param oneEncoding the bytes of each element identify it
 */
public record ElementTraits(boolean permanent, boolean oneEncoding) {

  static ElementTraits of(SortedPairs<EntryKey, DotStore> entries) {
    boolean permanent = true;
    boolean oneEncoding = true;
    for (var at = entries.cursorAt(0); at.hasPair(); at.advance()) {
      if (at.key().isOfCollection()) {
        for (DotStore.Write write : at.value().writes()) {
          permanent &= write.content().expiresAtMillis() == 0;
        }
        oneEncoding &= ElementTag.hasOneEncoding(at.value().tag());
      }
    }
    return new ElementTraits(permanent, oneEncoding);
  }
}

package io.cusinart.state.internal.worker;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.handles.EntryRange;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/**
 * The elements of a spread collection in its home, as the counts of the other buckets look them up.
 * It refers to no entry. Immutable.
 *
 * <p>A Bloom filter of one hash function rules out most other elements by their hash codes, without
 * reading their bytes.
 */
final class HomeElements {

  /** About one in this many other elements passes the filter. */
  private static final int BITS_PER_ELEMENT = 64;

  /** The multiplier of Fibonacci hashing, which spreads the hash codes of similar bytes. */
  private static final int GOLDEN_RATIO = 0x9E3779B9;

  private final int length;
  private final BitSet bits;
  private final Set<Integer> hashes = new HashSet<>();

  /** Indexes the entries, including expired ones. */
  HomeElements(EntryRange home) {
    this.length = Math.max(1, home.size() * BITS_PER_ELEMENT);
    this.bits = new BitSet(length);
    Bucket bucket = home.bucket();
    for (int i = home.from(); i < home.to(); i++) {
      bits.set(bitOf(bucket.fieldHashAt(i)));
      long tag = bucket.storeAt(i).tag();
      if (!ElementTag.hasOneEncoding(tag)) {
        hashes.add(ElementTag.hashOf(tag));
      }
    }
  }

  private int bitOf(int hashCode) {
    return (int) ((Integer.toUnsignedLong(hashCode * GOLDEN_RATIO) * length) >>> Integer.SIZE);
  }

  /** Returns false if the bytes of no element have this hash code. */
  boolean mayContain(int hashCode) {
    return bits.get(bitOf(hashCode));
  }

  /** Tests if an element that has several encodings has the hash of this tag. */
  boolean hasHashOf(long tag) {
    return hashes.contains(ElementTag.hashOf(tag));
  }
}

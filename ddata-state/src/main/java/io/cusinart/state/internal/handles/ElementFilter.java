package io.cusinart.state.internal.handles;

import io.cusinart.state.crdt.EncodedValue;
import java.util.BitSet;
import java.util.Set;

/**
 * A set of elements with a Bloom filter of one hash function, which rules out most other elements
 * by their hash codes, without reading their bytes. Immutable.
 */
final class ElementFilter {

  /** About one in this many other elements passes the filter. */
  private static final int BITS_PER_ELEMENT = 64;

  /** The multiplier of Fibonacci hashing, which spreads the hash codes of similar bytes. */
  private static final int GOLDEN_RATIO = 0x9E3779B9;

  private final Set<EncodedValue> elements;
  private final int length;
  private final BitSet bits;

  /** Creates a filter of a set that does not change afterwards. */
  ElementFilter(Set<EncodedValue> elements) {
    this.elements = elements;
    this.length = Math.clamp((long) elements.size() * BITS_PER_ELEMENT, 1, Integer.MAX_VALUE);
    this.bits = new BitSet(length);
    elements.forEach(each -> bits.set(bitOf(each.hashCode())));
  }

  private int bitOf(int hashCode) {
    return (int) ((Integer.toUnsignedLong(hashCode * GOLDEN_RATIO) * length) >>> Integer.SIZE);
  }

  boolean isEmpty() {
    return elements.isEmpty();
  }

  /** Returns false if no element has this hash code. */
  boolean mayContain(int hashCode) {
    return bits.get(bitOf(hashCode));
  }

  boolean contains(EncodedValue element) {
    return elements.contains(element);
  }
}

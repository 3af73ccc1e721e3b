package io.cusinart.core.submission.scheduling;

import java.util.BitSet;
import java.util.function.Supplier;

/**
 * Remembers which classes of computations have run on which nodes. The first run is slow, because
 * it loads classes, is interpreted and opens connections. Not thread-safe.
 *
 * <p>Each node has a Bloom filter with one hash function, so in rare cases a first run is mistaken
 * for a later one.
 */
final class FirstRuns {

  private static final int BITS = 4_096;
  private static final Supplier<BitSet> NOTHING = BitSet::new;

  private final BoundedLruMap<Long, BitSet> nodes;

  FirstRuns(int maxNodes) {
    nodes = new BoundedLruMap<>(maxNodes);
  }

  /** Records a run; returns whether it was the first of its class on the node. */
  boolean note(String computation, long incarnation) {
    BitSet warm = nodes.use(incarnation, NOTHING);
    int hash = computation.hashCode() * 0x9E3779B9;
    int bit = hash >>> (Integer.SIZE - Integer.numberOfTrailingZeros(BITS));
    boolean first = !warm.get(bit);
    warm.set(bit);
    return first;
  }
}

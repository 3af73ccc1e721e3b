package io.cusinart.state.crdt;

import io.cusinart.state.crdt.internal.ElementTag;
import java.util.ArrayList;
import java.util.List;

/**
 * The writes under one key. There is more than one if they were concurrent, or, for counters, one
 * for each replica that has counted. Immutable.
 *
 * @param writes ascending by dot, without duplicates
 */
public record DotStore(List<Write> writes) {

  static final DotStore EMPTY = new DotStore(List.of());

  /** A write with its dot. Immutable. */
  public record Write(Dot dot, DotValue content) {}

  public DotStore {
    writes = List.copyOf(writes);
  }

  /**
   * Checks the invariants of a store in a bucket with this context.
   *
   * @throws IllegalArgumentException if one is violated
   */
  void check(CausalContext context) {
    if (writes.isEmpty()) {
      throw new IllegalArgumentException("a key without a write");
    }
    for (int i = 0; i < writes.size(); i++) {
      if (i > 0 && writes.get(i - 1).dot().compareTo(writes.get(i).dot()) >= 0) {
        throw new IllegalArgumentException("the writes of a key are out of order");
      }
      if (!context.contains(writes.get(i).dot())) {
        throw new IllegalArgumentException("a write is missing from the causal context");
      }
    }
  }

  boolean isEmpty() {
    return writes.isEmpty();
  }

  /**
   * Returns whether these writes are visible to readers: false if all have expired, or only deleted
   * counts are left.
   */
  public boolean isLive(long nowMillis) {
    for (Write write : writes) {
      if (!(write.content() instanceof DotValue.Count count) || !count.isDeleted()) {
        return !isExpired(nowMillis);
      }
    }
    return false;
  }

  /** Returns whether all writes have expired. */
  public boolean isExpired(long nowMillis) {
    for (Write write : writes) {
      long expires = write.content().expiresAtMillis();
      if (expires == 0 || expires > nowMillis) {
        return false;
      }
    }
    return true;
  }

  /** Returns the {@link ElementTag} of an entry of a set or map. */
  public long tag() {
    return writes.getFirst().content() instanceof DotValue.Written written
        ? ElementTag.fromText(written.node())
        : ElementTag.NONE;
  }

  /** Returns the approximate encoded size of an entry with these writes, without its name. */
  int bytesUnder(EntryKey key) {
    int bytes = isEmpty() ? 0 : key.field().size() + 8;
    for (Write write : writes) {
      bytes += write.content().bytes() + 16;
    }
    return bytes;
  }

  /**
   * Returns the writes that remain after a join with a bucket that has nothing under this key.
   *
   * @param otherContext context of the other bucket: writes whose dots it contains were removed
   *     there
   */
  DotStore without(CausalContext otherContext) {
    int removed = countIn(otherContext);
    if (removed == 0) {
      return this;
    }
    return removed == writes.size()
        ? EMPTY
        : new DotStore(writes.stream().filter(each -> !otherContext.contains(each.dot())).toList());
  }

  /** Returns the number of writes whose dots are in a context. */
  int countIn(CausalContext context) {
    int count = 0;
    for (int i = 0; i < writes.size(); i++) {
      count += context.contains(writes.get(i).dot()) ? 1 : 0;
    }
    return count;
  }

  /** Returns the writes that are missing in {@code other} or have different content there. */
  DotStore minus(DotStore other) {
    return equals(other)
        ? EMPTY
        : new DotStore(writes.stream().filter(each -> !other.writes.contains(each)).toList());
  }

  /** Merges two stores under the same key. Returns this object if the other has nothing new. */
  DotStore join(CausalContext context, DotStore other, CausalContext otherContext) {
    if (writes.size() == 1 && other.writes.size() == 1 && order(0, other, 0) == 0) {
      // Each increment joins its count with the unsent one.
      Write write = join(writes.getFirst(), other.writes.getFirst());
      return write.equals(writes.getFirst()) ? this : new DotStore(List.of(write));
    }
    var joined = new ArrayList<Write>(Math.max(writes.size(), other.writes.size()));
    int i = 0;
    int j = 0;
    while (i < writes.size() || j < other.writes.size()) {
      int order = order(i, other, j);
      if (order == 0) {
        joined.add(join(writes.get(i), other.writes.get(j)));
      } else if (order < 0 && !otherContext.contains(writes.get(i).dot())) {
        joined.add(writes.get(i));
      } else if (order > 0 && !context.contains(other.writes.get(j).dot())) {
        joined.add(other.writes.get(j));
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
    return joined.equals(writes) ? this : new DotStore(joined);
  }

  /** Compares the dot of a write of each store. The end of a store follows all dots. */
  int order(int i, DotStore other, int j) {
    if (i == writes.size()) {
      return 1;
    }
    return j == other.writes.size() ? -1 : writes.get(i).dot().compareTo(other.writes.get(j).dot());
  }

  /** Merges two writes with the same dot. Their contents can differ only if they are counts. */
  private static Write join(Write some, Write other) {
    return some.content() instanceof DotValue.Count count
            && other.content() instanceof DotValue.Count there
        ? new Write(some.dot(), count.join(there))
        : some;
  }
}

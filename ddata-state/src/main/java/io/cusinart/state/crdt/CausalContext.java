package io.cusinart.state.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** A set of dots, stored as ranges of sequence numbers for each replica. Immutable. */
public final class CausalContext {

  /** The empty set. */
  public static final CausalContext NONE = new CausalContext(new long[0], new long[0][]);

  /**
   * A range of dots of one replica.
   *
   * @param last inclusive
   */
  public record Range(long replica, long first, long last) {}

  /** The memory of a replica without its ranges: its id, a reference and the header of an array. */
  private static final int REPLICA_BYTES = 28;

  /** The ids of the replicas, in ascending order. */
  private final long[] replicas;

  /** The sequence numbers for each replica, in the format of {@link IntervalSet}. */
  private final long[][] ranges;

  /** Computed on first use; 0 until then. */
  private int memoryBytes;

  private CausalContext(long[] replicas, long[][] ranges) {
    this.replicas = replicas;
    this.ranges = ranges;
  }

  /**
   * Creates a set from ranges.
   *
   * @param ranges ascending by replica and number, with gaps between those of a replica
   * @throws IllegalArgumentException if they are out of order or touch
   */
  public static CausalContext of(List<Range> ranges) {
    long[] replicas = ranges.stream().mapToLong(Range::replica).distinct().toArray();
    long[][] joined = new long[replicas.length][];
    int from = 0;
    for (int i = 0; i < replicas.length; i++) {
      int to = from;
      while (to < ranges.size() && ranges.get(to).replica() == replicas[i]) {
        to++;
      }
      joined[i] = IntervalSet.of(ranges.subList(from, to));
      from = to;
    }
    if (from < ranges.size() || !isAscending(replicas)) {
      throw new IllegalArgumentException("the replicas of the dots are out of order");
    }
    return new CausalContext(replicas, joined);
  }

  /** Creates a set from distinct dots in any order. */
  public static CausalContext ofDots(List<Dot> dots) {
    Dot[] sorted = dots.toArray(Dot[]::new);
    Arrays.sort(sorted);
    var ranges = new ArrayList<Range>();
    int first = 0;
    for (int i = 0; i < sorted.length; i++) {
      Dot dot = sorted[i];
      if (i + 1 == sorted.length
          || sorted[i + 1].replica() != dot.replica()
          || sorted[i + 1].number() > dot.number() + 1) {
        ranges.add(new Range(dot.replica(), sorted[first].number(), dot.number()));
        first = i + 1;
      }
    }
    return ranges.isEmpty() ? NONE : of(ranges);
  }

  private static boolean isAscending(long[] replicas) {
    for (int i = 1; i < replicas.length; i++) {
      if (replicas[i - 1] >= replicas[i]) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the set contains this dot. */
  public boolean contains(Dot dot) {
    int at = Arrays.binarySearch(replicas, dot.replica());
    return at >= 0 && IntervalSet.contains(ranges[at], dot.number());
  }

  /** Counts the dots that are in both sets, up to 2³¹ − 1 for each replica. */
  public long countCommon(CausalContext other) {
    long count = 0;
    for (int i = 0; i < replicas.length; i++) {
      int there = Arrays.binarySearch(other.replicas, replicas[i]);
      if (there >= 0) {
        count +=
            Math.min(Integer.MAX_VALUE, IntervalSet.countCommon(ranges[i], other.ranges[there]));
      }
    }
    return count;
  }

  /** Returns the highest sequence number of this replica, or 0 if it has no dots. */
  public long last(long replica) {
    int at = Arrays.binarySearch(replicas, replica);
    return at < 0 ? 0 : ranges[at][ranges[at].length - 1];
  }

  /** Returns the number of replicas that have dots in the set. */
  public int replicas() {
    return replicas.length;
  }

  /** Returns the approximate memory footprint. */
  public int memoryBytes() {
    int sum = memoryBytes;
    if (sum == 0) {
      for (long[] each : ranges) {
        sum += REPLICA_BYTES + Long.BYTES * each.length;
      }
      memoryBytes = sum;
    }
    return sum;
  }

  /** Performs an action for each range, ascending by replica and number. */
  public void forEach(Consumer<Range> each) {
    for (int i = 0; i < replicas.length; i++) {
      for (int j = 0; j < ranges[i].length; j += 2) {
        each.accept(new Range(replicas[i], ranges[i][j], ranges[i][j + 1]));
      }
    }
  }

  /** Returns the set with this dot added. */
  public CausalContext with(Dot dot) {
    return contains(dot) ? this : with(new Range(dot.replica(), dot.number(), dot.number()));
  }

  /** Returns the set with this range added. */
  public CausalContext with(Range range) {
    if (range.first() < 1 || range.last() < range.first()) {
      throw new IllegalArgumentException("not a valid range of dots: " + range);
    }
    return union(
        new CausalContext(
            new long[] {range.replica()}, new long[][] {{range.first(), range.last()}}));
  }

  /** Returns the union; this object if the other adds nothing. */
  @SuppressWarnings("ReferenceEquality") // a shortcut for equal sets
  public CausalContext union(CausalContext other) {
    if (other == this || other.replicas.length == 0) {
      return this;
    }
    if (replicas.length == 0) {
      return other;
    }
    long[] ids = new long[replicas.length + other.replicas.length];
    long[][] joined = new long[ids.length][];
    int count = 0;
    int i = 0;
    int j = 0;
    boolean same = true;
    while (i < replicas.length || j < other.replicas.length) {
      int order = order(i, other, j);
      ids[count] = order <= 0 ? replicas[i] : other.replicas[j];
      joined[count] =
          order < 0
              ? ranges[i]
              : order > 0 ? other.ranges[j] : IntervalSet.union(ranges[i], other.ranges[j]);
      same &= order <= 0 && joined[count] == ranges[i];
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
      count++;
    }
    return same ? this : new CausalContext(Arrays.copyOf(ids, count), Arrays.copyOf(joined, count));
  }

  private int order(int i, CausalContext other, int j) {
    if (i == replicas.length) {
      return 1;
    }
    return j == other.replicas.length ? -1 : Long.compare(replicas[i], other.replicas[j]);
  }

  /** Returns the dots that are in this set and not in the other. */
  public CausalContext minus(CausalContext other) {
    long[] ids = new long[replicas.length];
    long[][] left = new long[replicas.length][];
    int count = 0;
    for (int i = 0; i < replicas.length; i++) {
      int there = Arrays.binarySearch(other.replicas, replicas[i]);
      long[] rest = there < 0 ? ranges[i] : IntervalSet.minus(ranges[i], other.ranges[there]);
      if (rest.length > 0) {
        ids[count] = replicas[i];
        left[count++] = rest;
      }
    }
    return count == 0
        ? NONE
        : new CausalContext(Arrays.copyOf(ids, count), Arrays.copyOf(left, count));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof CausalContext dots
        && Arrays.equals(replicas, dots.replicas)
        && Arrays.deepEquals(ranges, dots.ranges);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(replicas) + Arrays.deepHashCode(ranges);
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    forEach(range ->
        text.append(text.isEmpty() ? "" : " ")
            .append(Long.toHexString(range.replica()))
            .append(':')
            .append(range.first())
            .append('-')
            .append(range.last()));
    return text.toString();
  }
}

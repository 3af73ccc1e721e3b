package io.cusinart.sharding.raft;

/**
 * The term and index of an entry, ordered as logs are in elections (paper, section 5.4.1).
 * Immutable.
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {

  /** The end of an empty log. */
  public static final LogPosition ZERO = new LogPosition(0, 0);

  @Override
  public int compareTo(LogPosition other) {
    return term == other.term ? Long.compare(index, other.index) : Long.compare(term, other.term);
  }

  /** Returns whether a log that ends here is less up-to-date than one that ends there. */
  public boolean isBefore(LogPosition other) {
    return compareTo(other) < 0;
  }

  /** Returns the later of two positions. */
  public LogPosition max(LogPosition other) {
    return isBefore(other) ? other : this;
  }
}

package io.cusinart.sharding.internal.directory;

import java.util.ArrayList;
import java.util.List;

/**
 * The generations that a disk has had. The generation grows at each start and while the disk is
 * written, and other nodes remember the latest one that they have seen. A disk that was restored
 * from a backup has never had that one. Immutable.
 *
 * <p>Generations follow the clock, so that a restored disk skips those that it has forgotten.
 *
 * @param runs the latest runs of the disk's node, oldest first
 */
public record DiskHistory(List<Run> runs) {

  public static final DiskHistory EMPTY = new DiskHistory(List.of());

  private static final int MAX_RUNS = 32;

  /** The generations from one start to the next, both inclusive. */
  record Run(long first, long last) {}

  /** Copies the runs. */
  public DiskHistory {
    runs = List.copyOf(runs);
  }

  long generation() {
    return runs.isEmpty() ? 0 : runs.getLast().last();
  }

  public DiskHistory afterStart(long nowMillis) {
    long next = Math.max(generation() + 1, nowMillis);
    var later = new ArrayList<>(runs.subList(runs.size() < MAX_RUNS ? 0 : 1, runs.size()));
    later.add(new Run(next, next));
    return new DiskHistory(later);
  }

  public DiskHistory afterWrite(long nowMillis) {
    var later = new ArrayList<>(runs);
    later.add(new Run(later.removeLast().first(), Math.max(generation() + 1, nowMillis)));
    return new DiskHistory(later);
  }

  /** Returns whether the disk has had a generation, or that is too long ago to tell. */
  boolean includes(long generation) {
    return runs.isEmpty()
        || generation < runs.getFirst().first()
        || runs.stream().anyMatch(each -> each.first() <= generation && generation <= each.last());
  }
}

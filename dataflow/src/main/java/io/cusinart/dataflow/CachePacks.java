package io.cusinart.dataflow;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers how long the stages that read a cache take, and packs small partitions for a stage that
 * a loop repeats, if their tasks would cost more than their work. Unlike {@link SourcePacks}, these
 * packs depend on a measurement, so they must not affect any result. Thread-safe.
 */
final class CachePacks {

  /** The work of one pack. More would gain little, and lose the parallelism of idle threads. */
  static final Duration TARGET_TIME = Duration.ofMillis(2);

  /** The worker of a pack fetches the partitions that it lacks, and keeps these copies. */
  private static final long MAX_BYTES = 256 << 10;

  private static final int MAX_PARTITIONS = 512;
  private static final int MAX_STAGES = 256;

  private final Map<String, Duration> times = new ConcurrentHashMap<>();

  /** Returns the mean time of a partition in the latest run of the stage with this name. */
  Optional<Duration> timeOf(String stage) {
    return Optional.ofNullable(times.get(stage));
  }

  /** Records the mean time of a partition. */
  void recordTime(String stage, Duration time) {
    if (times.size() >= MAX_STAGES) {
      times.clear();
    }
    times.put(stage, time);
  }

  /** Returns the packs of partitions with these sizes, if this time lets some share a task. */
  static Optional<Layout> layoutOf(List<Long> bytes, Duration time) {
    long limit = Math.min(TARGET_TIME.toNanos() / Math.max(1, time.toNanos()), MAX_PARTITIONS);
    var packs = new ArrayList<Integer>();
    for (int from = 0; from < bytes.size(); from += packs.getLast()) {
      int count = 1;
      long filled = bytes.get(from);
      while (count < Math.min(limit, bytes.size() - from)
          && filled + bytes.get(from + count) <= MAX_BYTES) {
        filled += bytes.get(from + count++);
      }
      packs.add(count);
    }
    return packs.size() < bytes.size() ? Optional.of(Layout.ofPacks(packs)) : Optional.empty();
  }
}

package io.cusinart.dataflow;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Shared;
import io.cusinart.api.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;

/**
 * The rules by which the mappers of a shuffle share many sources of {@link Dataset#read}. They use
 * no measurement, so every run on a cluster combines the values in the same way. A {@link
 * PackReader} corrects a pack whose sources turn out to be slow. Stateless.
 */
final class SourcePacks {

  private static final int MAX_SOURCES = 512;

  /** The limits of a pack for what its sources and their reader declare. */
  private static final double MAX_DATA_BYTES = 16 << 20;

  private static final Duration MAX_CPU_TIME = Duration.ofMillis(500);

  /** Limits the sources themselves, which are sent with the task. */
  private static final double MAX_REQUEST_BYTES = 256 << 10;

  private SourcePacks() {}

  /**
   * Returns the packs of the mappers that compute a plan, or empty if each source needs a task.
   *
   * <p>As in guided self-scheduling (Polychronopoulos and Kuck, 1987), a pack has at most one
   * thread's share of the remaining sources, so that the threads finish together. The same applies
   * to the earlier sources, because a list that is sorted by size may begin with its largest ones.
   */
  static Optional<Layout> layoutOf(Plan plan, int threads) {
    if (!(plan.input() instanceof Plan.Listed listed
            && (Object) plan.reader() instanceof PartitionReaders.OfSource<?, ?>)
        || listed.sources().size() <= Planner.FEW_TASKS
        || plan.steps().stream().anyMatch(Steps::seesPartition)) {
      return Optional.empty();
    }
    var sizes = new SizeEstimator();
    double[] shares =
        listed.sources().stream()
            .mapToDouble(each -> shareOf(each, plan.reader().estimateCost(each), sizes))
            .toArray();
    var packs = new ArrayList<Integer>();
    for (int from = 0; from < shares.length; from += packs.getLast()) {
      int limit = Math.min(Math.min(from, shares.length - from) / threads, MAX_SOURCES);
      int count = 1;
      double filled = shares[from];
      while (count < limit && filled + shares[from + count] <= 1) {
        filled += shares[from + count++];
      }
      packs.add(count);
    }
    // Unless packs save half of the tasks, they are not worth a second table of combined values.
    return packs.size() > shares.length / 2 ? Optional.empty() : Optional.of(Layout.ofPacks(packs));
  }

  /** Returns the part of a pack that a source fills, which exceeds 1 if it must run alone. */
  private static double shareOf(Object source, ComputationCost cost, SizeEstimator sizes) {
    if (cost.blocking() || cost.memoryBytes() > 0 || source instanceof Shared<?>) {
      return Double.POSITIVE_INFINITY;
    }
    double data = Math.max(cost.inputBytes(), bytesOf(source)) / MAX_DATA_BYTES;
    double time = (double) cost.cpuTime().toMillis() / MAX_CPU_TIME.toMillis();
    return Math.max(Math.max(data, time), sizes.sizeOf(source) / MAX_REQUEST_BYTES);
  }

  /** Returns the size of the data that a source declares, or 0. */
  static long bytesOf(Object source) {
    return source instanceof Target.Located located ? Math.max(0, located.bytes()) : 0;
  }
}

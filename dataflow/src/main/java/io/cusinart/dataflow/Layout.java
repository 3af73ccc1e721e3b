package io.cusinart.dataflow;

import io.cusinart.api.Options;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The sizes of consecutive partitions, compared with the usual work of one task. Immutable.
 *
 * @param packs the numbers of consecutive partitions that one task may compute
 * @param maxPieces the number of tasks whose usual work the largest task may have to do
 */
record Layout(List<Integer> packs, int maxPieces) {

  /** Keeps the timeout within the 30 days that {@link Options} allow. */
  private static final int MAX_TIMED_PIECES = 8_000;

  /** Returns the layout of partitions that suit one task each. */
  static Layout of(int partitions) {
    return new Layout(Collections.nCopies(partitions, 1), 1);
  }

  /** Returns the layout of packs whose tasks get the time of all their partitions. */
  static Layout ofPacks(List<Integer> packs) {
    return new Layout(List.copyOf(packs), Collections.max(packs));
  }

  static Layout concat(List<Layout> layouts) {
    return new Layout(
        layouts.stream().flatMap(each -> each.packs.stream()).toList(),
        layouts.stream().mapToInt(Layout::maxPieces).max().orElseThrow());
  }

  int partitions() {
    return packs.stream().mapToInt(Integer::intValue).sum();
  }

  /** Returns the same layout for partitions that each have the data of this many usual ones. */
  Layout withPieces(int count) {
    return new Layout(packs, count);
  }

  /** Gives a partition that is not divided the default timeouts of all its pieces. */
  Options withTimeForPieces(Options tasks) {
    return tasks.timeout().equals(Options.DEFAULT.timeout())
        ? tasks.withTimeout(tasks.timeout().multipliedBy(Math.min(maxPieces, MAX_TIMED_PIECES)))
        : tasks;
  }

  /** Returns a layout in which neighbouring packs are merged evenly, if there are too many. */
  Layout withMaxPacks(int limit) {
    int count = Math.min(limit, packs.size());
    var merged = new ArrayList<>(Collections.nCopies(count, 0));
    for (int i = 0; i < packs.size(); i++) {
      int target = (int) ((long) i * count / packs.size());
      merged.set(target, merged.get(target) + packs.get(i));
    }
    return new Layout(List.copyOf(merged), maxPieces);
  }
}

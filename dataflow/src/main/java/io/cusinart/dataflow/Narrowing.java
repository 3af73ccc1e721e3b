package io.cusinart.dataflow;

import io.cusinart.dataflow.Planner.Mappers;
import io.cusinart.dataflow.Planner.Packing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The rules for a shuffle of many partitions of unknown size. If they are small, a reducer for each
 * makes the parts cost far more than the data; if they are large, fewer reducers must spill. So the
 * first mappers run as a <i>sample</i>, whose size decides. They store one part each, which mergers
 * divide afterwards, as in a {@link Merge}. Immutable.
 *
 * <p>Visible reducers must stay. If the data is small, all mappers then pass through the mergers.
 *
 * @param fewest the reducers for small data
 * @param most the reducers for large data, and for a sample that takes too long
 */
record Narrowing(List<Mappers> sides, int threads, boolean visible, int fewest, int most) {

  /** The time for which threads may be idle while the sample of one side is slow. */
  static final Duration MAX_WAIT = Duration.ofSeconds(2);

  /** This many parts cost too little to be worth saving. */
  private static final int FEW_PARTS = 1_024;

  /** A part costs about as much as another pass over this much data. */
  private static final int BYTES_PER_PART = 256;

  /** Copying the elements of such a source costs no more than a task. */
  private static final int SMALL_SOURCE_BYTES = 32 << 10;

  /** Balances reducers that are uneven. */
  private static final int REDUCERS_PER_THREAD = 2;

  /** Decoded, this much data fills the budget of a task on a small worker. */
  private static final double BYTES_PER_REDUCER = 4 << 20;

  /**
   * Returns the rules, unless they could save at most half of the reducers, and no mappers.
   *
   * @param needed as in {@link Extent}
   */
  static Optional<Narrowing> of(
      List<Mappers> sides, boolean visible, int reducers, int needed, int threads) {
    int mappers = sides.stream().mapToInt(Mappers::count).sum();
    int cheap = Math.max(REDUCERS_PER_THREAD * threads, FEW_PARTS / mappers);
    // A side without a sample may be large, so it keeps the reducers that it would have alone.
    int unsampled =
        sides.stream()
            .filter(each -> !isSampled(each, threads))
            .mapToInt(each -> each.layout().partitions())
            .max()
            .orElse(0);
    int fewest = Math.max(cheap, Math.max(needed, unsampled));
    boolean mayGain =
        sides.stream()
            .filter(each -> isSampled(each, threads))
            .anyMatch(each -> 2L * fewest < reducers || each.packsIfSmall().isPresent());
    return mayGain
        ? Optional.of(new Narrowing(sides, threads, visible, Math.min(fewest, reducers), reducers))
        : Optional.empty();
  }

  /** The sample is stored twice, so it must be a small part of its side. */
  private static boolean isSampled(Mappers side, int threads) {
    return side.packing() != Packing.DECLARED && side.count() > 4L * threads;
  }

  /** Returns the number of mappers in the sample of a side, each of which has one partition. */
  int sampleOf(int side) {
    return isSampled(sides.get(side), threads) ? threads : 0;
  }

  /** Returns the number of reducers, given the bytes of the sample of each side. */
  int reducersOf(List<Double> sampleBytes) {
    return visible ? most : reducersFor(predictBytes(sampleBytes), fewest, most);
  }

  /** Returns the mappers of a side, the first of which are those of the sample. */
  Mappers mappersOf(int side, List<Double> sampleBytes) {
    return sides
        .get(side)
        .packsIfSmall()
        .filter(_ -> sampleOf(side) > 0 && sampleBytes.get(side) / threads < SMALL_SOURCE_BYTES)
        .map(packs -> new Mappers(packs, Packing.WATCHED))
        .orElse(sides.get(side));
  }

  /** Tests whether the later mappers of a side, too, store one part for the mergers. */
  boolean mergesAll(int side, List<Double> sampleBytes) {
    double parts = (double) mappersOf(side, sampleBytes).count() * most;
    return visible
        && 2L * fewest < most
        && sampleOf(side) > 0
        && predictBytes(sampleBytes) < BYTES_PER_PART * parts;
  }

  /** Tests whether the data may need all its reducers. */
  boolean isLargeOrLate(List<Double> sampleBytes) {
    return predictBytes(sampleBytes) >= most * BYTES_PER_REDUCER;
  }

  private double predictBytes(List<Double> sampleBytes) {
    double total = 0;
    for (int side = 0; side < sides.size(); side++) {
      total += sampleBytes.get(side) / threads * sides.get(side).layout().partitions();
    }
    return total;
  }

  /** Returns the number of reducers for data of this size, within limits. */
  static int reducersFor(double bytes, int fewest, int most) {
    return (int) Math.clamp(bytes / BYTES_PER_REDUCER, fewest, most);
  }
}

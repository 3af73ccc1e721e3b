package io.cusinart.core.serialization;

import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/** The summary statistics of streams, encoded as a sequence of count, minimum, maximum and sum. */
final class JdkStatistics {

  private JdkStatistics() {}

  static void register(JdkRegistry registry) {
    registry.addSequence(
        105,
        IntSummaryStatistics.class,
        value -> ofInts((IntSummaryStatistics) value),
        row ->
            new IntSummaryStatistics(
                number(row[0]).longValue(),
                number(row[1]).intValue(),
                number(row[2]).intValue(),
                number(row[3]).longValue()));
    registry.addSequence(
        106,
        LongSummaryStatistics.class,
        value -> ofLongs((LongSummaryStatistics) value),
        row ->
            new LongSummaryStatistics(
                number(row[0]).longValue(),
                number(row[1]).longValue(),
                number(row[2]).longValue(),
                number(row[3]).longValue()));
    registry.addSequence(
        107,
        DoubleSummaryStatistics.class,
        value -> ofDoubles((DoubleSummaryStatistics) value),
        row ->
            toDoubles(
                number(row[0]).longValue(),
                number(row[1]).doubleValue(),
                number(row[2]).doubleValue(),
                number(row[3]).doubleValue()));
  }

  private static DoubleSummaryStatistics toDoubles(long count, double min, double max, double sum) {
    if (count < 2 || !Double.isNaN(sum) || Double.isNaN(min)) {
      return new DoubleSummaryStatistics(count, min, max, sum);
    }
    // The constructor rejects the sum of both infinities, so they are added again.
    var all = new DoubleSummaryStatistics(count - 1, min, max, Double.POSITIVE_INFINITY);
    all.combine(new DoubleSummaryStatistics(1, min, max, Double.NEGATIVE_INFINITY));
    return all;
  }

  private static List<Object> ofInts(IntSummaryStatistics all) {
    return List.of(all.getCount(), all.getMin(), all.getMax(), all.getSum());
  }

  private static List<Object> ofLongs(LongSummaryStatistics all) {
    return List.of(all.getCount(), all.getMin(), all.getMax(), all.getSum());
  }

  private static List<Object> ofDoubles(DoubleSummaryStatistics all) {
    return List.of(all.getCount(), all.getMin(), all.getMax(), all.getSum());
  }

  private static Number number(@Nullable Object value) {
    if (value instanceof Number number) {
      return number;
    }
    throw new UnsupportedTypeException("summary statistics hold a value that is not a number");
  }
}

package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.submission.placement.AdaptiveBatchSize;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class AdaptiveBatchSizeTest {

  private static final long LARGE_CAPACITY = 1L << 40;
  private static final long TINY_NANOS = 100;

  private final AdaptiveBatchSize size = new AdaptiveBatchSize();

  private void grow(int times) {
    for (int i = 0; i < times; i++) {
      size.recordFullBatch();
    }
  }

  @Test
  void inputsOfAnUnmeasuredComputationTravelAlone() {
    grow(20);

    assertThat(size.limit(0, LARGE_CAPACITY, 1)).isEqualTo(1);
  }

  @Test
  void tinyInputsAreBatchedOnAnyNumberOfProcessors() {
    grow(20);

    assertThat(size.limit(TINY_NANOS, 4_096, 1_024)).isEqualTo(64);
  }

  @Test
  void batchFillsAboutAMillisecondOfRunTime() {
    grow(20);

    assertThat(size.limit(10_000, LARGE_CAPACITY, 1)).isEqualTo(100);
    assertThat(size.limit(600_000, LARGE_CAPACITY, 1)).isEqualTo(1);
    assertThat(size.limit(Long.MAX_VALUE, LARGE_CAPACITY, 1)).isEqualTo(1);
  }

  @Test
  void batchSizeDoublesWithEveryFullBatchUpToTheLimit() {
    for (int expected = 1; expected < 1_024; expected *= 2) {
      assertThat(size.limit(TINY_NANOS, LARGE_CAPACITY, 1)).isEqualTo(expected);
      size.recordFullBatch();
    }
    grow(40);

    assertThat(size.limit(1, LARGE_CAPACITY, 1)).isEqualTo(1_024);
  }

  /** Turns red when the capacity is not shared out: one worker would get everything. */
  @Test
  void batchSizeLeavesAShareOfTheCapacityForEveryProcessor() {
    grow(20);

    assertThat(size.limit(TINY_NANOS, 120, 6)).isEqualTo(10);
    assertThat(size.limit(TINY_NANOS, 5, 6)).isEqualTo(1);
  }

  /** Turns red when a slow read is ignored: ready inputs would wait for slow ones. */
  @Test
  void slowInputResetsTheBatchSizeToOne() {
    grow(20);
    assertThat(size.recordRead(100_000)).isFalse();
    assertThat(size.limit(TINY_NANOS, LARGE_CAPACITY, 1)).isEqualTo(1_024);

    assertThat(size.recordRead(100_001)).isTrue();
    assertThat(size.limit(TINY_NANOS, LARGE_CAPACITY, 1)).isEqualTo(1);
  }

  @Test
  void batchSizeIsAtLeastOneAndWithinAllLimits() {
    for (long seed = 0; seed < 2_000; seed++) {
      var random = new SplittableRandom(seed);
      var drawn = new AdaptiveBatchSize();
      for (int i = random.nextInt(16); i > 0; i--) {
        drawn.recordFullBatch();
      }
      long nanos = 1L << random.nextInt(40);
      long capacity = random.nextLong(1, 100_000);
      int processors = random.nextInt(1, 500);
      int limit = drawn.limit(nanos, capacity, processors);

      assertThat(limit).as("seed %d", seed).isBetween(1, 1_024);
      if (limit > 1) {
        assertThat(limit * nanos).as("seed %d", seed).isLessThanOrEqualTo(1_000_000);
        assertThat(2L * limit * Math.min(processors, 32))
            .as("seed %d", seed)
            .isLessThanOrEqualTo(capacity);
      }
    }
  }
}

package io.cusinart.core.submission.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the size of the batches of a job with keys. */
final class KeyedBatchSizeTest {

  private static final long MILLI = 1_000_000;
  private static final long CAPACITY = 16_384;

  private final KeyedBatchSize size = new KeyedBatchSize(Duration.ofMinutes(5));

  @Test
  void sizeGrowsWithFullBatchesAndBeginsAgainAfterASlowRead() {
    for (int expected : new int[] {1, 8, 64, 256, 256}) {
      assertThat(size.limit(1, false, 0, CAPACITY, 6)).isEqualTo(expected);
      size.recordFullBatch();
    }
    size.recordSlowRead();
    assertThat(size.limit(1, false, 0, CAPACITY, 6)).isEqualTo(1);
  }

  @Test
  void inputsTravelAloneIfTheyAreUnknownOrSlowOrHaveLargeResultsOrLittleDemand() {
    size.recordFullBatch();
    size.recordFullBatch();

    assertThat(size.limit(5 * MILLI, false, 0, CAPACITY, 6)).isEqualTo(10);
    assertThat(size.limit(0, false, 0, CAPACITY, 6)).isEqualTo(1);
    assertThat(size.limit(30 * MILLI, false, 0, CAPACITY, 6)).isEqualTo(1);
    assertThat(size.limit(1, false, 0, 8, 6)).isEqualTo(1);
    assertThat(size.limit(1, false, 1 << 20, CAPACITY, 6)).isEqualTo(1);
  }

  @Test
  void batchesAreShorterIfTheyBlockOrHaveAShortTimeout() {
    var impatient = new KeyedBatchSize(Duration.ofMillis(100));
    size.recordFullBatch();
    impatient.recordFullBatch();

    assertThat(size.limit(5 * MILLI, true, 0, CAPACITY, 6)).isEqualTo(2);
    assertThat(impatient.limit(5 * MILLI, false, 0, CAPACITY, 6)).isEqualTo(2);
  }

  @Test
  void inputsThatAJobOrdersByTheirLengthAreNotTakenToBeShort() {
    var longRun = new ComputationCost(Duration.ofSeconds(1), 0, 0, false);
    var file = new ComputationCost(Duration.ZERO, 0, 1_000, false);

    assertThat(KeyedBatchSize.mayBeShort(0, ComputationCost.UNKNOWN)).isTrue();
    assertThat(KeyedBatchSize.mayBeShort(2_000 * MILLI, ComputationCost.UNKNOWN)).isFalse();
    assertThat(KeyedBatchSize.mayBeShort(0, longRun)).isFalse();
    assertThat(KeyedBatchSize.mayBeShort(0, file)).isFalse();
    assertThat(KeyedBatchSize.mayBeShort(MILLI, file)).isTrue();
  }
}

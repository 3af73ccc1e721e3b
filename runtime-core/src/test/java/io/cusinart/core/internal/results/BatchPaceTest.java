package io.cusinart.core.internal.results;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when a batch gives up the claims of its later elements. */
final class BatchPaceTest {

  private static int samplesUntilSlow(IntUnaryOperator positionAt, boolean busy) {
    var pace = new BatchPace();
    return IntStream.range(1, 1_000)
        .filter(sample -> pace.recordSample(positionAt.applyAsInt(sample), busy))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void oneSlowElementIsNoticedSoonerThanManyAndTheseSoonerThanASlowStore() {
    assertThat(samplesUntilSlow(_ -> 7, true)).isEqualTo(3);
    assertThat(samplesUntilSlow(sample -> sample, true)).isEqualTo(10);
    assertThat(samplesUntilSlow(_ -> 7, false)).isEqualTo(100);
  }
}

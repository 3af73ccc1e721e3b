package io.cusinart.samples.pi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.cusinart.samples.CommandResult;
import io.cusinart.testkit.computation.TaskHarness;
import io.cusinart.testkit.junit.ClusterExtension;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class PiTest {

  @Test
  void batchesOfOneSeedHaveTheSameResultInAnyOrder() throws Exception {
    List<PointBatch> batches = PointBatch.split(42, 200_000, 7);

    assertThat(inside(batches.reversed())).isEqualTo(inside(batches));
    assertThat(PointBatch.split(42, 200_000, 7)).isEqualTo(batches);
  }

  @Test
  void batchesOfDifferentSeedsHaveDifferentPoints() throws Exception {
    assertThat(inside(PointBatch.split(43, 200_000, 7)))
        .isNotEqualTo(inside(PointBatch.split(42, 200_000, 7)));
  }

  @RepeatedTest(100)
  void samplesAreDistributedEvenlyOverTheBatches() {
    long seed = Long.getLong(ClusterExtension.SEED, 1);
    SplittableRandom random = new SplittableRandom(seed);
    long samples = random.nextLong(1_000_000);
    int batches = random.nextInt(1, 300);

    List<PointBatch> split = PointBatch.split(seed, samples, batches);

    String hint = "seed %d: %d samples in %d".formatted(seed, samples, batches);
    assertThat(split).as(hint).hasSize(batches);
    assertThat(split.stream().mapToLong(PointBatch::samples).sum()).as(hint).isEqualTo(samples);
    assertThat(split)
        .as(hint)
        .allMatch(batch -> batch.samples() - samples / batches <= 1)
        .allMatch(batch -> batch.samples() >= samples / batches);
    assertThat(split.stream().map(PointBatch::seed)).as(hint).doesNotHaveDuplicates();
  }

  // The seed is fixed, so this either always passes or never does.
  @Test
  void estimateOfPiIsWithinThreeStandardErrors() throws Exception {
    Estimate estimate = new Estimate(2_000_000, inside(PointBatch.split(42, 2_000_000, 10)));

    assertThat(estimate.pi()).isCloseTo(Math.PI, within(3 * estimate.standardError()));
  }

  // sqrt(pi (4 - pi) / n), for n = 1,000,000 and the share inside that pi has.
  @Test
  void standardErrorIsThatOfABinomialProportion() {
    assertThat(new Estimate(1_000_000, 785_398).standardError()).isCloseTo(0.001642, within(1e-6));
  }

  // Fails if the body does not check for cancellation.
  @Test
  void countingPointsStopsWhenItsTaskIsCancelled() {
    assertThatThrownBy(() ->
            TaskHarness.of(Pi.pointsInside()).withCancelAtLook(4).run(new PointBatch(1, 1_000_000)))
        .isInstanceOf(CancellationException.class)
        .hasMessageContaining("at point 196608");
  }

  @Test
  void piWithoutSamplesExitsWithTwoAndOneLine() {
    CommandResult result = CommandResult.ofCommand((out, err) -> Pi.run(List.of("0"), out, err));

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err())
        .startsWith("pi: samples must be a whole number from 1 to ")
        .hasLineCount(1);
  }

  private static long inside(List<PointBatch> batches) throws Exception {
    long sum = 0;
    for (PointBatch batch : batches) {
      sum += TaskHarness.run(Pi.pointsInside(), batch);
    }
    return sum;
  }
}

package io.cusinart.samples.pi;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.samples.CommandResult;
import io.cusinart.testkit.computation.TaskHarness;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
@Timeout(60)
@Tag("slow")
class PiOnLocalClusterTest {

  @RegisterExtension static final LocalClusterExtension CLUSTER = ClusterExtension.local(3);

  @Test
  void estimateOnAClusterEqualsTheEstimateOnOneThread() throws Exception {
    List<PointBatch> batches = PointBatch.split(42, 1_000_000, 20);
    long here = 0;
    for (PointBatch batch : batches) {
      here += TaskHarness.run(Pi.pointsInside(), batch);
    }

    assertThat(Pi.estimate(CLUSTER.engine(), batches)).isEqualTo(new Estimate(1_000_000, here));
  }

  @Test
  void twoRunsWithOneSeedPrintTheSameEstimate() {
    String first = output("2000000", "10", "7");

    assertThat(first).startsWith("pi is about 3.14").hasLineCount(1);
    assertThat(output("2000000", "10", "7")).isEqualTo(first);
  }

  private static String output(String... args) {
    CommandResult result = CommandResult.ofCommand((out, err) -> Pi.run(List.of(args), out, err));

    assertThat(result.status()).isZero();
    return result.out();
  }
}

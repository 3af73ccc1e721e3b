package io.cusinart.samples.primes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.samples.CommandResult;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
@Timeout(60)
class PrimesOnLocalClusterTest {

  @RegisterExtension static final LocalClusterExtension CLUSTER = ClusterExtension.local(3);

  @Test
  void countOnAClusterAgreesWithTheSieve() throws InterruptedException {
    assertThat(Primes.count(CLUSTER.engine(), Ranges.split(1_000_000, 100)))
        .isEqualTo(Sieve.countBelow(1_000_000));
  }

  // More parts than a job has in flight. Fails if demand is not renewed.
  @Test
  void morePartsThanTheLimitOfTasksInFlightAreAllCounted() throws InterruptedException {
    assertThat(Primes.count(CLUSTER.engine(), Ranges.split(200_000, 2_000))).isEqualTo(17_984);
  }

  @Test
  void primesPrintsTheCountInOneLine() {
    CommandResult result =
        CommandResult.ofCommand((out, err) -> Primes.run(List.of("100000", "40"), out, err));

    assertThat(result.status()).isZero();
    assertThat(result.out())
        .startsWith("9,592 primes below 100,000, counted in 40 parts on 3 nodes in ")
        .hasLineCount(1);
  }
}

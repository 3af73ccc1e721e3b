package io.cusinart.sharding.raft;

import static io.cusinart.sharding.raft.ElectionBackoff.MEMORY_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the factors of the timeouts, on clocks with different origins. */
final class ElectionBackoffTest {

  @ParameterizedTest
  @ValueSource(longs = {-5_000_000_000_000L, 0, 5_000_000_000_000L})
  void timeoutsGrowToALimitAndReturnToNormal(long start) {
    var backoff = new ElectionBackoff();
    assertThat(backoff.voteFactor(start)).isOne();
    assertThat(backoff.quorumFactor(start)).isOne();

    backoff.onElectionTimeout(start);
    assertThat(backoff.voteFactor(start)).isEqualTo(2);
    backoff.onElectionTimeout(start);
    backoff.onElectionTimeout(start);
    assertThat(backoff.voteFactor(start)).isEqualTo(4);
    assertThat(backoff.quorumFactor(start)).isEqualTo(4);

    long later = start + MEMORY_MILLIS;
    assertThat(backoff.quorumFactor(later)).isOne();
    backoff.onSlowMajority(later);
    assertThat(backoff.voteFactor(later)).isOne();
    assertThat(backoff.quorumFactor(later)).isEqualTo(4);
  }
}

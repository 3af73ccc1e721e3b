package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rule by which a worker with an expired certificate leaves. */
final class CertificateWatchTest {

  private static final Instant NOW = Instant.EPOCH;
  private static final Instant LATER = NOW.plus(Duration.ofDays(1));
  private static final Instant SOON = NOW.plus(Duration.ofMinutes(5));

  @Test
  void workerLeavesOnlyIfTheOthersWithLastingCertificatesAreAMajority() {
    assertThat(CertificateWatch.mayLeave(Stream.of(LATER, LATER), 2, NOW)).isTrue();
    assertThat(CertificateWatch.mayLeave(Stream.of(SOON, LATER, LATER, LATER), 3, NOW)).isTrue();
    assertThat(CertificateWatch.mayLeave(Stream.of(LATER), 2, NOW)).isFalse();
    assertThat(CertificateWatch.mayLeave(Stream.of(SOON, LATER), 2, NOW)).isFalse();
    assertThat(CertificateWatch.mayLeave(Stream.of(), 1, NOW)).isFalse();
  }
}

package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DiskShortagesTest {

  private static Optional<Long> limitingOfThree(Set<Long> away, Set<Long> full) {
    return DiskShortages.findLimiting(
        List.of(1L, 2L, 3L), each -> !away.contains(each), full::contains);
  }

  @Test
  void fullDiskLimitsAShardOnlyIfTheMajorityNeedsIt() {
    assertThat(limitingOfThree(Set.of(), Set.of(2L))).isEmpty();
    assertThat(limitingOfThree(Set.of(2L), Set.of(2L))).isEmpty();
    assertThat(limitingOfThree(Set.of(), Set.of(2L, 3L))).contains(2L);
    assertThat(limitingOfThree(Set.of(1L), Set.of(3L))).contains(3L);
  }

  @Test
  void missingMajorityIsNoShortageOfSpace() {
    assertThat(limitingOfThree(Set.of(1L, 2L), Set.of(4L))).isEmpty();
  }
}

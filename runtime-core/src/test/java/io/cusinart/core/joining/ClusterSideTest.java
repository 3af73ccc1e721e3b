package io.cusinart.core.joining;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ClusterSideTest {

  private static ClusterReunion.ClusterSide side(int workers, int ageSeconds) {
    return new ClusterReunion.ClusterSide(workers, Duration.ofSeconds(ageSeconds));
  }

  @Test
  void onlyANodeWithoutOtherWorkersLeavesWithoutComparingTheMembers() {
    assertThat(side(1, 100).yieldsTo(side(2, 1))).isTrue();
    assertThat(side(2, 1).yieldsTo(side(50, 100))).isFalse();
    assertThat(side(1, 1).yieldsTo(side(0, 100))).isFalse();
  }

  @Test
  void ofTwoSingleNodesOnlyTheYoungerLeavesItsCluster() {
    assertThat(side(1, 1).yieldsTo(side(1, 100))).isTrue();
    assertThat(side(1, 100).yieldsTo(side(1, 1))).isFalse();
    assertThat(side(1, 7).yieldsTo(side(1, 7))).isFalse();
  }
}

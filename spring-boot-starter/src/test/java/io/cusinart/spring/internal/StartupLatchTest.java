package io.cusinart.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.membership.seeds.SharedOutage;
import io.cusinart.core.services.HealthIssue;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartupLatchTest {

  private static final HealthIssue COPYING = HealthIssue.blocks("shards-entities", "not caught up");
  private static final HealthIssue OUTAGE = SharedOutage.issueOf("shards-results", "no majority");

  private final StartupLatch latch = new StartupLatch();

  @Test
  void replacementWaitsForItsOwnCopyButNotForAStoreThatNoReplicaCanUse() {
    assertThat(latch.selectDelays(List.of(COPYING, OUTAGE))).containsExactly(COPYING);
    assertThat(latch.selectDelays(List.of(OUTAGE))).isEmpty();
  }

  @Test
  void survivorStaysReadyWhenItLosesItsCluster() {
    var outside = List.of(HealthIssue.blocks("member", "not a member"));

    assertThat(latch.selectDelays(outside)).isEqualTo(outside);
    assertThat(latch.selectDelays(List.of(HealthIssue.warns("seeds", "a split")))).isEmpty();
    assertThat(latch.selectDelays(outside)).isEmpty();
  }
}

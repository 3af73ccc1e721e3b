package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the rules that slow the moves of shards down on busy processors. */
final class PacingTest {

  private static final long MEMBER = 4;

  private final SteadyFollowers followers = new SteadyFollowers();

  private boolean isSteadyAt(long second, boolean replies) {
    long nowNanos = Duration.ofSeconds(second).toNanos();
    followers.observe(Set.of(MEMBER), replies ? Set.of(MEMBER) : Set.of(), nowNanos);
    return followers.isSteady(MEMBER, nowNanos);
  }

  @Test
  void followerIsSteadyTenSecondsAfterItsLastGap() {
    assertThat(isSteadyAt(0, true)).isTrue();
    assertThat(isSteadyAt(1, false)).isFalse();
    assertThat(isSteadyAt(9, false)).isFalse();
    assertThat(isSteadyAt(18, true)).isFalse();
    assertThat(isSteadyAt(19, true)).isTrue();
  }

  @Test
  void followerThatAlwaysHasGapsIsUsedAfterAMinute() {
    for (int second = 0; second < 60; second += 5) {
      assertThat(isSteadyAt(second, false)).isFalse();
    }

    assertThat(isSteadyAt(60, true)).isTrue();
  }

  @Test
  void onlyRepeatedSlowStepsCauseAPause() {
    var pacer = new StepPacer();

    pacer.onStep(0, 500);
    assertThat(pacer.mayStep(501)).isTrue();

    pacer.onStep(900, 1_000);
    assertThat(pacer.mayStep(1_999)).isFalse();
    assertThat(pacer.mayStep(2_000)).isTrue();
  }
}

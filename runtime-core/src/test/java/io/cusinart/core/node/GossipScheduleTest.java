package io.cusinart.core.node;

import static io.cusinart.core.node.GossipSchedule.STABLE_TICKS;
import static io.cusinart.core.node.GossipSchedule.Step.ROUND;
import static io.cusinart.core.node.GossipSchedule.Step.SPEED_UP;
import static io.cusinart.core.node.GossipSchedule.Step.STOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.GossipSchedule.Step;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GossipScheduleTest {

  private final GossipSchedule schedule = new GossipSchedule();

  private List<Step> tick(int count, boolean stable) {
    return Stream.generate(() -> schedule.onTick(stable)).limit(count).toList();
  }

  @Test
  void everyThirdTickIsARoundHoweverOftenTheMembershipChanges() {
    assertThat(schedule.onChange()).isTrue();
    assertThat(tick(2, false)).containsExactly(ROUND, SPEED_UP);

    assertThat(schedule.onChange()).isFalse();
    assertThat(tick(3, false)).containsExactly(SPEED_UP, ROUND, SPEED_UP);
  }

  @Test
  void ticksContinueWhileTheMembershipIsUnstable() {
    schedule.onChange();

    assertThat(tick(100 * STABLE_TICKS, false)).doesNotContain(STOP);
  }

  @Test
  void ticksStopAfterAStablePeriodAndStartAgainAtTheNextChange() {
    schedule.onChange();
    assertThat(tick(STABLE_TICKS, true)).doesNotContain(STOP);
    assertThat(tick(1, true)).containsExactly(STOP);

    assertThat(schedule.onChange()).isTrue();
    assertThat(tick(1, true)).containsExactly(ROUND);
  }

  @Test
  void changeOrUnstableTickRestartsTheStablePeriod() {
    schedule.onChange();
    tick(STABLE_TICKS, true);
    schedule.onChange();
    assertThat(tick(STABLE_TICKS, true)).doesNotContain(STOP);

    tick(1, false);
    assertThat(tick(STABLE_TICKS, true)).doesNotContain(STOP);
  }

  @Test
  void ticksAreSlowerInALargeClusterAndOnASlowNode() {
    assertThat(schedule.adapt(4, 1)).isFalse();
    assertThat(schedule.interval()).isEqualTo(GossipSchedule.TICK);
    assertThat(schedule.adapt(12, 1)).isTrue();
    assertThat(schedule.interval().toMillis()).isEqualTo(180);
    schedule.adapt(200, 1);
    assertThat(schedule.interval().toMillis()).isEqualTo(300);
    schedule.adapt(3, 4);
    assertThat(schedule.interval().toMillis()).isEqualTo(240);
  }

  @Test
  void slowerTicksDoNotLengthenTheStablePeriod() {
    schedule.adapt(12, 1);
    schedule.onChange();

    assertThat(tick(STABLE_TICKS / 3, true)).doesNotContain(STOP);
    assertThat(tick(1, true)).containsExactly(STOP);
  }

  @Test
  void largerClusterUsesTheLeaderUntilTheMembershipStalls() {
    schedule.adapt(4, 1);
    assertThat(schedule.usesLeader()).isFalse();
    schedule.adapt(5, 1);
    schedule.onChange();

    tick(GossipSchedule.STALLED_TICKS - 1, false);
    assertThat(schedule.usesLeader()).isTrue();
    tick(1, false);
    assertThat(schedule.usesLeader()).isFalse();
    schedule.onProgress();
    assertThat(schedule.usesLeader()).isTrue();
  }

  @Test
  void overloadedNodeDoesNotFallBackToRandomGossip() {
    schedule.adapt(24, 2);
    schedule.onChange();

    tick(2 * GossipSchedule.STALLED_TICKS, false);

    assertThat(schedule.usesLeader()).isTrue();
  }
}

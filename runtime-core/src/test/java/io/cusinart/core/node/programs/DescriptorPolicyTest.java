package io.cusinart.core.node.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.programs.DescriptorPolicy.Counts;
import io.cusinart.core.node.programs.DescriptorPolicy.Decision;
import io.cusinart.core.node.programs.DescriptorPolicy.Tasks;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The decisions of a worker that may open 1,024 files. */
@Tag("pure")
final class DescriptorPolicyTest {
  private static final long SECOND = 1_000_000_000;
  private static final Tasks IDLE = new Tasks(false, false, false);
  private static final Tasks BUSY = new Tasks(true, true, false);

  private final DescriptorPolicy policy = new DescriptorPolicy();

  private static Counts leaked(long open, int reserved) {
    return new Counts(1_024, open, reserved, open - 200);
  }

  @Test
  void exhaustedWorkerRejectsTasksUntilDescriptorsAreClosed() {
    policy.ownProcess();
    assertThat(policy.decide(leaked(959, 64), BUSY, 0)).isEqualTo(new Decision(true, true, 48));
    assertThat(policy.decide(leaked(959, 48), IDLE, 0)).isEqualTo(new Decision(true, true, 0));
    assertThat(policy.decide(leaked(900, 0), IDLE, 0)).isEqualTo(new Decision(true, false, 64));
    assertThat(policy.decide(leaked(940, 64), IDLE, 0)).isEqualTo(new Decision(true, true, 0));
    assertThat(policy.decide(leaked(800, 64), IDLE, 0)).isEqualTo(new Decision(false, false, 64));
  }

  @Test
  void taskThatTakesEveryPortionLeavesSomeAfterAMinute() {
    policy.ownProcess();
    int reserved = 64;
    for (long now = 0; now < 60 * SECOND; now += SECOND / 50) {
      reserved = policy.decide(leaked(1_024 - reserved, reserved), BUSY, now).reserve();
    }
    assertThat(reserved).isBetween(8, 16);
  }

  @Test
  void descriptorsOfRunningTasksCountOnlyWhenTheseHaveEnded() {
    policy.ownProcess();
    assertThat(policy.decide(leaked(940, 64), BUSY, 0)).isEqualTo(new Decision(false, false, 64));
    assertThat(policy.decide(leaked(940, 64), IDLE, 0)).isEqualTo(new Decision(true, false, 64));
  }

  @Test
  void connectionsGetTheReserveAndUseUpNoWorker() {
    policy.ownProcess();
    assertThat(policy.decide(new Counts(1_024, 960, 64, 50), BUSY, 0))
        .isEqualTo(new Decision(false, false, 0));
  }

  @Test
  void embeddedWorkerIsUsedUpOnlyAfterATaskHasFailed() {
    assertThat(policy.decide(leaked(1_024, 0), IDLE, 0)).isEqualTo(new Decision(false, false, 0));
    assertThat(policy.decide(leaked(1_024, 0), new Tasks(false, false, true), 0))
        .isEqualTo(new Decision(true, false, 0));
  }

  @Test
  void leakIsChargedToTheProgramThatCameWithItAndOutlastsConnections() {
    var ledger = new DescriptorLedger(200);
    ledger.record(200, Map.of(1L, "steady"), Set.of());
    ledger.record(900, Map.of(1L, "steady", 2L, "leaking"), Set.of());
    for (int i = 0; i <= 100; i++) {
      ledger.record(900 + i % 2 * 50, Map.of(), Set.of());
    }
    assertThat(ledger.findSuspect())
        .contains(new Leftover(Leftover.Kind.DESCRIPTORS, 2, "leaking", 700));

    ledger.record(200, Map.of(), Set.of());
    assertThat(ledger.findSuspect()).isEmpty();
  }

  @Test
  void garbageIsCollectedAgainOnlyAfterAChange() {
    var schedule = new CollectionSchedule();
    assertThat(
            IntStream.range(0, 100).filter(i -> schedule.isDue(i >= 5, false, i / 50, i * SECOND)))
        .containsExactly(5, 51);
  }
}

package io.cusinart.sharding.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random schedules. {@code -Dcusinart.test.seed=N} begins with another seed. */
final class GroupSimulationTest {

  private static final int STEPS = 8_000;

  private static void run(int schedules, int size, boolean changes) {
    long first = TestSeed.get();
    for (long seed = first; seed < first + schedules; seed++) {
      try {
        var _ = GroupSimulation.run(seed, size, changes, STEPS);
      } catch (AssertionError | RuntimeException violated) {
        throw new AssertionError(
            "seed %d with %d members: %s".formatted(seed, size, violated), violated);
      }
    }
  }

  @Test
  void threeMembersKeepAllInvariantsUnderRandomFaults() {
    run(150, 3, false);
  }

  @Test
  void fiveMembersKeepAllInvariantsWhileMembersChange() {
    run(150, 5, true);
  }

  @Test
  @Tag("long")
  void tenThousandSchedulesKeepAllInvariants() {
    run(5_000, 3, true);
    run(5_000, 5, true);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertThat(GroupSimulation.run(7, 5, true, STEPS))
        .isEqualTo(GroupSimulation.run(7, 5, true, STEPS));
  }

  @Test
  void schedulesReachAllKindsOfEvents() {
    int[] totals = new int[6];
    for (long seed = 1; seed <= 30; seed++) {
      int[] numbers =
          Pattern.compile("\\D+")
              .splitAsStream(GroupSimulation.run(seed, 5, true, STEPS))
              .mapToInt(Integer::parseInt)
              .toArray();
      for (int i = 0; i < totals.length; i++) {
        totals[i] += numbers[i];
      }
    }

    assertThat(Arrays.stream(totals).min().orElse(0)).isGreaterThan(20);
  }
}

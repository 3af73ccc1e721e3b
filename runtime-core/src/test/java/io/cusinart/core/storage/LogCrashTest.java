package io.cusinart.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cusinart.core.TestSeed;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Tests the logs of a service on a disk that may fail at any call. After each restart they contain
 * a prefix of all operations, with at least those that were confirmed. {@code -Dcusinart.test.seed}
 * repeats a scenario.
 */
@Tag("pure")
@Tag("slow")
final class LogCrashTest {

  private static final int SOME = 1_000;
  private static final int MANY = 100_000;

  private static final Logger LOG =
      (Logger) LoggerFactory.getLogger(LogCrashTest.class.getPackageName());

  /** An error is logged for each crash. */
  @BeforeAll
  static void quiet() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void loud() {
    LOG.setLevel(null);
  }

  private static LogScenario.Counts runScenarios(int count, Consumer<SimulatedDisk> fault) {
    long first = TestSeed.get();
    var counts = new LogScenario.Counts();
    for (int i = 0; i < count; i++) {
      try {
        new LogScenario(new Random(first + i), fault, counts).run();
      } catch (RuntimeException | Error wrong) {
        throw new AssertionError("with -Dcusinart.test.seed=" + (first + i), wrong);
      }
    }
    return counts;
  }

  private static void assertHardConditions(LogScenario.Counts counts, int scenarios) {
    assertThat(counts.crashes).as("crashes").isGreaterThan(scenarios);
    assertThat(counts.failedDisks).as("failed disks").isGreaterThan(scenarios / 10);
    assertThat(counts.fullDisks).as("full disks").isGreaterThan(scenarios / 10);
    assertThat(counts.lostOperations).as("lost operations").isGreaterThan(scenarios / 10);
    assertThat(counts.segments).as("segments").isGreaterThan(3 * scenarios);
  }

  /**
   * Turns red when operations are confirmed before they were forced, written in another order, or
   * applied twice.
   */
  @Test
  void logsContainAPrefixOfAllOperationsAfterCrashes() {
    assertHardConditions(runScenarios(SOME, _ -> {}), SOME);
  }

  @Test
  @Tag("long")
  void logsContainAPrefixOfAllOperationsAfterManyCrashes() {
    assertHardConditions(runScenarios(MANY, _ -> {}), MANY);
  }

  /** Cuts the power at each call of one long scenario in turn. */
  @Test
  void crashAtAnyCallLosesNoConfirmedOperation() {
    var counts = new LogScenario.Counts();
    long call = 0;
    while (new LogScenario(new Random(7), _ -> {}, counts).runWithCrashAt(call)) {
      call++;
    }
    assertThat(call).as("calls").isGreaterThan(200);
  }

  /** Checks the test itself: it must fail on a disk that ignores forces. */
  @Test
  void crashTestOfLogsDetectsADiskThatIgnoresForces() {
    assertThatThrownBy(() -> runScenarios(SOME, SimulatedDisk::forgetForces))
        .isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> runScenarios(SOME, SimulatedDisk::forgetNames))
        .isInstanceOf(AssertionError.class);
  }
}

package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskOutcome;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.util.HashSet;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real submitter in scenarios that are drawn from consecutive seeds. */
final class DrawnScenariosTest {

  private static final int FIXED_SEEDS = 40;
  private static final int FIXED_SEEDS_OF_DEATHS = Boolean.getBoolean("test.fast") ? 4 : 40;

  private static String describeRepetition(long seed) {
    return "repeat DrawnScenariosTest#newSeedsPassAllChecks with -Dcusinart.test.seed=%s -Dcusinart.test.simulation-minutes=0"
        .formatted(seed);
  }

  private static void checkBystanders(DrawnDeaths.Cause cause, long seed) {
    ClusterModel cluster = DrawnDeaths.draw(cause, seed);
    assertThat(BystanderChecks.runAndCheck(cluster).stream().limit(3))
        .as("%s; %s in %s", describeRepetition(seed), cause, cluster.plans)
        .isEmpty();
  }

  private static ClusterModel drawWithDefaultBudget(long seed) {
    ClusterModel cluster = DrawnScenario.draw(seed);
    cluster.moveBudgets = () -> new RetryBudget(0);
    return cluster;
  }

  private static ClusterModel runAndCheck(long seed) {
    return runAndCheck(DrawnScenario.draw(seed), seed);
  }

  private static ClusterModel runAndCheck(ClusterModel cluster, long seed) {
    String repeat = describeRepetition(seed);
    assertThatCode(cluster::run).as(repeat).doesNotThrowAnyException();
    assertThat(
            Stream.of(OutcomeChecks.check(cluster), PlacementChecks.check(cluster))
                .flatMap(List::stream)
                .limit(3))
        .as("%s; trace %x of %s", repeat, cluster.clock.trace(), cluster.plans)
        .isEmpty();
    return cluster;
  }

  @Test
  void fixedSeedsPassAllChecksAndHaveEveryOutcome() {
    var outcomes = new HashSet<Class<?>>();
    int refusals = 0;
    for (long seed = 1; seed <= FIXED_SEEDS; seed++) {
      ClusterModel cluster = runAndCheck(seed);
      refusals += cluster.refusals;
      cluster
          .allInputs()
          .flatMap(input -> Stream.ofNullable(input.outcome))
          .forEach(outcome -> outcomes.add(outcome.getClass()));
    }
    assertThat(outcomes).containsOnly(TaskOutcome.class.getPermittedSubclasses());
    assertThat(refusals).isPositive();
  }

  @ParameterizedTest
  @EnumSource
  void supervisedDeathsStopNoHealthyWorkerAndFailNoInnocentInput(DrawnDeaths.Cause cause) {
    LongStream.rangeClosed(1, FIXED_SEEDS_OF_DEATHS).forEach(seed -> checkBystanders(cause, seed));
  }

  /** Runs at least the first seed, so that a duration of 0 repeats exactly that one. */
  @Test
  @Tag("long")
  @Timeout(86_400)
  void newSeedsPassAllChecks() {
    long first = Long.getLong("cusinart.test.seed", 1);
    double minutes =
        Double.parseDouble(System.getProperty("cusinart.test.simulation-minutes", "1"));
    long began = System.nanoTime();
    long seed = first;
    do {
      for (DrawnDeaths.Cause cause : DrawnDeaths.Cause.values()) {
        checkBystanders(cause, seed);
      }
      runAndCheck(seed++);
    } while (System.nanoTime() - began < minutes * 60 * SECOND);
    System.out.println("the submitter has passed the seeds " + first + " to " + (seed - 1));
  }

  /**
   * These have a rare tie of sending times, more hanging inputs than the budget for hedges, short
   * tasks on a hanging worker, and a queue for two tasks on the only sound worker.
   */
  @ParameterizedTest
  @Tag("long")
  @ValueSource(longs = {1798797881787L, 1798797885299L, 1798800003411L, 1798800009824L, 20271207L})
  void rareScenariosPassAllChecks(long seed) {
    assertThat(runAndCheck(seed).jobs).isNotEmpty();
    assertThat(runAndCheck(drawWithDefaultBudget(seed), seed).jobs).isNotEmpty();
  }

  /** The budget changes the events of these scenarios, because it postpones some of their moves. */
  @ParameterizedTest
  @ValueSource(longs = {67, 183})
  void scenariosThatUseUpTheirRetryBudgetPassAllChecks(long seed) {
    assertThat(runAndCheck(seed).clock.trace())
        .isNotEqualTo(drawWithDefaultBudget(seed).run().clock.trace());
  }

  private static List<Long> traces() {
    return LongStream.rangeClosed(1, 5)
        .mapToObj(seed -> DrawnScenario.draw(seed).run().clock.trace())
        .toList();
  }

  @Test
  void aSeedDeterminesEveryEvent() {
    assertThat(traces()).doesNotHaveDuplicates().isEqualTo(traces());
  }

  @Test
  void aSubmitterThatIgnoresTheLimitOfAttemptsIsFound() {
    assertThat(LongStream.rangeClosed(1, 1_000).anyMatch(DrawnScenariosTest::findsTooManyStarts))
        .isTrue();
  }

  private static boolean findsTooManyStarts(long seed) {
    ClusterModel cluster = DrawnScenario.draw(seed);
    cluster.stateMachines =
        options ->
            new TaskStateMachine(options) {
              @Override
              protected int maxAttempts() {
                return super.maxAttempts() + 1;
              }
            };
    return OutcomeChecks.check(cluster.run()).stream()
        .anyMatch(each -> each.startsWith("too many starts"));
  }
}

package io.cusinart.sharding.entity;

import static io.cusinart.sharding.entity.DueSimulation.HANGS;
import static io.cusinart.sharding.entity.DueSimulation.SHARDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the number of concurrent due tasks under many shapes of load, in simulated time. */
@Tag("pure")
@Tag("slow")
final class DueConcurrencyTest {

  /** The limits of these tests are statistical, so the seed does not vary. */
  private static final long SEED = 1;

  /** The rate of slow tasks without a limit: 8 for each shard in 2 s. */
  private static final double STARTS_PER_SECOND = 48;

  private final DueSimulation simulation = new DueSimulation(SEED);

  private void usePool(int connections, double meanSeconds) {
    simulation.connections = connections;
    simulation.secondsOfEntity = _ -> meanSeconds * simulation.random.nextDouble(0.7, 1.3);
  }

  @Test
  void withoutALimitTasksTimeOutAsTheyGetTheirConnections() {
    usePool(5, 0.25);
    simulation.adaptive = false;
    simulation.run(3_000);

    assertThat(simulation.interruptedWithConnection).isGreaterThan(50);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 0.01, 60",
    "1, 0.01, 2",
    "1, 0.25, 60",
    "5, 0.01, 1",
    "5, 0.25, 60",
    "5, 0.25, 15",
    "5, 0.25, 6",
    "5, 1, 60",
    "50, 0.01, 60",
    "50, 0.25, 2",
    "50, 1, 5",
    "50, 3, 60",
    "50, 10, 600"
  })
  void backlogKeepsAPoolBusyWithoutTimeouts(int connections, double seconds, int timeout) {
    usePool(connections, seconds);
    simulation.timeout = Duration.ofSeconds(timeout);

    assertThat(simulation.run(3_000)).isLessThan(1 + 1.1 * 3_000 * seconds / connections);
    assertThat(simulation.timeouts).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, 60",
    "1, 10, 60",
    "1, 30, 60",
    "5, 0.25, 2",
    "5, 3, 60",
    "5, 30, 60",
    "50, 10, 60",
    "50, 30, 120"
  })
  void poolThatIsTooSlowForTheFirstTasksHasNoLaterTimeouts(
      int connections, double seconds, int timeout) {
    usePool(connections, seconds);
    simulation.timeout = Duration.ofSeconds(timeout);
    int count = Math.min(3_000, 200 * connections);

    assertThat(simulation.run(count)).isLessThan(1.2 * count * seconds / connections);
    assertThat(simulation.lastTimeoutSeconds).isLessThan(2.5 * timeout);
  }

  @ParameterizedTest
  @CsvSource({"1, 0.01", "1, 30", "5, 0.25", "5, 30", "50, 0.1", "50, 30", "1000, 10"})
  void givenNumberIsReachedAndNeverExceeded(int connections, double seconds) {
    usePool(connections, seconds);
    simulation.concurrency = OptionalInt.of(connections);

    assertThat(simulation.run(20 * connections)).isLessThan(23 * (seconds + 0.02));
    assertThat(simulation.mostRunning).isEqualTo(connections);
    assertThat(simulation.timeouts).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 10, 30, 55})
  void equalIndependentTasksKeepTheFullRate(int seconds) {
    simulation.secondsOfEntity = _ -> seconds;
    var unlimited = new DueSimulation(SEED);
    unlimited.secondsOfEntity = _ -> seconds;
    unlimited.adaptive = false;

    assertThat(simulation.run(6_000))
        .isEqualTo(unlimited.run(6_000))
        .isLessThan(1.1 * 6_000 / STARTS_PER_SECOND + seconds);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "wide",
        "narrow",
        "exponential",
        "two kinds",
        "step",
        "quick and hanging",
        "slow and hanging"
      })
  void unequalIndependentTasksFinishAsWithoutALimit(String shape) {
    assertThat(runIndependent(shape, true)).isLessThan(1.1 * runIndependent(shape, false));
  }

  private static double runIndependent(String shape, boolean adaptive) {
    var run = new DueSimulation(SEED);
    run.adaptive = adaptive;
    run.secondsOfEntity = durationsOf(shape, new Random(SEED));
    run.makeDue(6_000);
    run.addCaller();
    return run.runUntilDone(5_400);
  }

  private static IntToDoubleFunction durationsOf(String shape, Random random) {
    return switch (shape) {
      case "wide" -> _ -> random.nextDouble(0.01, 30);
      case "narrow" -> _ -> random.nextDouble(20, 40);
      case "exponential" -> _ -> 10 * random.nextExponential();
      case "two kinds" -> _ -> random.nextInt(4) == 0 ? 2 : 30;
      case "step" -> id -> id < 1_000 ? 3 : 20;
      case "quick and hanging" -> id -> id % 11 == 0 ? HANGS : 0.01;
      case "slow and hanging" -> id -> id % 11 == 0 ? HANGS : 3;
      default -> throw new IllegalArgumentException(shape);
    };
  }

  @ParameterizedTest
  @CsvSource({"5, 0.01", "5, 3", "40, 3", "300, 0.01", "300, 3"})
  void hangingTasksDelayNoOccasionalOne(int hanging, double seconds) {
    simulation.secondsOfEntity = id -> id < hanging ? HANGS : seconds;
    simulation.makeDue(hanging);
    simulation.addCaller();
    for (int count = 1; count <= 20; count++) {
      double dueSeconds = simulation.seconds() + 10 * count;
      simulation.after(10 * count, () -> simulation.makeDue(1));

      assertThat(simulation.runUntilDone(count)).isLessThan(dueSeconds + seconds + 3);
    }
  }

  @Test
  void tasksThatNeedNoConnectionHideNoQueue() {
    simulation.connections = 5;
    simulation.needsConnection = id -> id % 5 < 3;
    simulation.secondsOfEntity = id -> id % 5 < 3 ? 0.25 : id % 995 == 4 ? HANGS : 0.01;
    simulation.makeDue(5_000);
    simulation.addCaller();

    assertThat(simulation.runUntilDone(4_990)).isLessThan(160);
    assertThat(simulation.interruptedWithConnection).isZero();
  }

  @ParameterizedTest
  @CsvSource({"0.01, 0.25", "0.25, 0.75", "1, 0.01"})
  void limitFollowsAServerWhoseSpeedChanges(double before, double after) {
    simulation.connections = 5;
    simulation.secondsOfEntity = id -> id < 3_000 ? before : after;

    assertThat(simulation.run(6_000)).isLessThan(1.05 * 3_000 * (before + after) / 5);
    assertThat(simulation.timeouts).isZero();
  }

  @Test
  void twoCallersShareAServerWithoutTimeouts() {
    usePool(5, 0.25);
    simulation.after(50, simulation::addCaller);

    assertThat(simulation.run(10_000)).isLessThan(510);
    assertThat(simulation.timeouts).isZero();
  }

  @Test
  void limitOfOneBacklogDoesNotSlowTheNext() {
    usePool(1, 0.25);
    double nextSeconds = simulation.run(500) + 90;
    simulation.needsConnection = _ -> false;
    simulation.secondsOfEntity = _ -> 30;
    simulation.after(90, () -> simulation.makeDue(3_000));

    assertThat(simulation.runUntilDone(3_500))
        .isLessThan(nextSeconds + 3_000 / STARTS_PER_SECOND + 32);
  }

  @Test
  void hangingTasksThatFillALimitRaiseIt() {
    simulation.connections = 1;
    simulation.needsConnection = id -> id < 400;
    simulation.secondsOfEntity = id -> id >= 400 && id < 500 ? HANGS : 0.25;
    simulation.timeout = Duration.ofDays(1);
    simulation.makeDue(600);
    simulation.addCaller();

    assertThat(simulation.runUntilDone(500)).isLessThan(200);
  }

  @Test
  void shardsTakeTurnsAndSlowOnesNeitherBlockNorExceedTheGivenNumber() {
    simulation.concurrency = OptionalInt.of(1);
    simulation.roundTripOfShard = shard -> shard == 0 ? HANGS : shard == 1 ? 2.5 : 0.005;
    simulation.makeDue(100 * SHARDS);
    simulation.addCaller();

    assertThat(simulation.runUntilDone(44)).isLessThan(52);
    assertThat(simulation.done.get(0, 2 * SHARDS).cardinality()).isEqualTo(2 * (SHARDS - 1));
    assertThat(simulation.mostRunning).isOne();
  }
}

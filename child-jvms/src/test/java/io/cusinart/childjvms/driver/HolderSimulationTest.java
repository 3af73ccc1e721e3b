package io.cusinart.childjvms.driver;

import static io.cusinart.childjvms.driver.SimulatedHolders.LEASE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.cusinart.childjvms.driver.SimulatedHolders.Worker;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The holders of a program with restarts under faults. */
final class HolderSimulationTest {

  private static final int RUNS = 150;
  private static final int FAULTS = 40;

  /** Long enough for an election and for the replacement of a holder. */
  private static final long RECOVERY_MILLIS = 4 * LEASE_MILLIS;

  private static final long SEED = Long.getLong("cusinart.test.seed", 1);

  private final Random random = new Random(SEED);

  private static String endOf(SimulatedHolders cluster) {
    return cluster.reportedEnd == null ? "none" : cluster.reportedEnd.state();
  }

  @Test
  void randomFaultsNeverLetTwoAttemptsRunAndTheProgramEndsOnceTheyStop() {
    int attempts = 0;
    for (int run = 0; run < RUNS; run++) {
      var faults = new Random(random.nextLong());
      var cluster = new SimulatedHolders(faults, 3 + run % 3, run % 4 == 0 ? 2 : 1_000);
      assertThatCode(() -> simulate(cluster, faults))
          .as("seed %s, run %s", SEED, run)
          .doesNotThrowAnyException();
      attempts += cluster.attempts.size();
    }
    assertThat(attempts).isGreaterThan(2 * RUNS);
  }

  private static void simulate(SimulatedHolders cluster, Random faults) {
    cluster.loss = faults.nextDouble() * 0.4;
    for (int i = 0; i < FAULTS && cluster.reportedEnd == null; i++) {
      inject(cluster, faults);
      cluster.run(faults.nextInt(faults.nextBoolean() ? 3_000 : 30_000));
    }
    cluster.loss = 0;
    cluster.run(2 * RECOVERY_MILLIS);
    assertThat(cluster.running().size() == 1 || cluster.reportedEnd != null)
        .as("the program runs or has ended")
        .isTrue();
    cluster.host().exit(0);
    cluster.run(RECOVERY_MILLIS);
    assertThat(cluster.reportedEnd).isNotNull();
  }

  /** Each fault ends by itself. */
  private static void inject(SimulatedHolders cluster, Random faults) {
    List<Worker> all = cluster.workers;
    Worker worker = faults.nextInt(3) == 0 ? cluster.host() : all.get(faults.nextInt(all.size()));
    long millis = faults.nextInt(3 * (int) LEASE_MILLIS);
    switch (faults.nextInt(15)) {
      case 0, 1, 2 -> {
        worker.kill();
        cluster.after(faults.nextBoolean() ? millis : 100, worker::boot);
      }
      case 3, 4 -> worker.pause(millis);
      case 5, 6 -> {
        cluster.isolate(worker);
        cluster.after(millis, cluster.cut::clear);
      }
      case 7, 8, 9 -> {
        var link = List.of(worker.name, all.get(faults.nextInt(all.size())).name);
        cluster.cut.add(link);
        cluster.after(millis, () -> cluster.cut.remove(link));
      }
      case 10, 11 -> {
        worker.leaving = true;
        cluster.after(millis, () -> worker.leaving = false);
      }
      case 12 -> {
        worker.diskFull = true;
        cluster.after(millis, () -> worker.diskFull = false);
      }
      case 13 -> {
        all.forEach(Worker::kill);
        all.forEach(each -> cluster.after(faults.nextInt(20_000), each::boot));
      }
      default -> {
        if (faults.nextBoolean()) {
          worker.exit(faults.nextInt(2));
        } else if (faults.nextBoolean()) {
          worker.cancel();
        }
      }
    }
  }

  @Test
  void lateRepliesDoNotExtendALeaseBeyondThePromiseOfTheirSenders() {
    var cluster = new SimulatedHolders(random, 3, 1);
    Worker first = cluster.host();
    first.inboundDelayMillis = LEASE_MILLIS * 3 / 4;
    cluster.run(LEASE_MILLIS);
    cluster.isolate(first);
    cluster.run(RECOVERY_MILLIS);
    assertThat(cluster.attempts).hasSize(2);
  }

  @Test
  void anEndIsNotReportedWhileOnlyItsWorkerKnowsIt() {
    var cluster = new SimulatedHolders(random, 3, 1);
    Worker first = cluster.host();
    first.inboundDelayMillis = 3_000;
    cluster.run(5_000);
    cluster.isolate(first);
    first.exit(0);
    cluster.run(RECOVERY_MILLIS);
    cluster.cut.clear();
    cluster.run(RECOVERY_MILLIS);
    assertThat(cluster.reportedEnd).isNull();
    assertThat(cluster.running()).hasSize(1);
  }

  @Test
  void aLeaderThatCannotStoreAnExitGivesUpTheLeadAndIsNotCountedOn() {
    var cluster = new SimulatedHolders(random, 3, 1);
    cluster.host().diskFull = true;
    cluster.host().exit(0);
    cluster.run(RECOVERY_MILLIS);
    assertThat(cluster.running()).singleElement().matches(each -> each.status.attemptNumber() == 2);
    HolderStateMachine holder = cluster.worker("w2").machine().orElseThrow();
    assertThat(holder.canContinueOn(List.of("w0", "w1"))).isFalse();
    assertThat(holder.canContinueOn(List.of("w1", "spare"))).isTrue();
  }

  @Test
  void aCandidateThatCannotStoreLetsTheOthersWin() {
    for (int run = 0; run < RUNS; run++) {
      var cluster = new SimulatedHolders(random, 3, 1);
      cluster.worker("w1").diskFull = true;
      cluster.host().kill();
      cluster.host().boot();
      cluster.run(RECOVERY_MILLIS);
      assertThat(cluster.running()).hasSize(1);
    }
  }

  @Test
  void lostHoldersAreReplacedSoEachRestartCanBeUsed() {
    var cluster = new SimulatedHolders(random, 6, 2);
    for (int attempt = 1; attempt <= 3; attempt++) {
      assertThat(cluster.running()).hasSize(1);
      assertThat(cluster.attempts).hasSize(attempt);
      cluster.host().kill();
      cluster.run(RECOVERY_MILLIS);
    }
    assertThat(endOf(cluster)).isEqualTo("lost");
    assertThat(cluster.attempts).hasSize(3);
  }

  @Test
  void theLossOfTheOtherHoldersOneAfterAnotherDoesNotInterruptTheAttempt() {
    var cluster = new SimulatedHolders(random, 5, 1);
    for (String name : List.of("w1", "w2")) {
      cluster.worker(name).kill();
      cluster.run(RECOVERY_MILLIS);
    }
    assertThat(cluster.running()).hasSize(1).isEqualTo(cluster.attempts);
  }

  @Test
  void aHolderThatWasCutOffDoesNotDisturbTheAttemptWhenItReturns() {
    var cluster = new SimulatedHolders(random, 3, 1);
    cluster.isolate(cluster.worker("w1"));
    cluster.run(RECOVERY_MILLIS);
    cluster.cut.clear();
    cluster.run(RECOVERY_MILLIS);
    assertThat(cluster.running()).hasSize(1).isEqualTo(cluster.attempts);
  }

  @Test
  void aFailedProgramIsNotStartedAgainEvenAfterARestartOfAllWorkers() {
    var cluster = new SimulatedHolders(random, 3, 5);
    cluster.host().exit(7);
    cluster.workers.forEach(Worker::kill);
    cluster.workers.forEach(Worker::boot);
    cluster.run(RECOVERY_MILLIS);
    assertThat(endOf(cluster)).isEqualTo("failed");
    assertThat(cluster.attempts).hasSize(1);
  }

  @Test
  void aRunningProgramStartsAgainAfterARestartOfAllWorkers() {
    var cluster = new SimulatedHolders(random, 3, 1);
    cluster.workers.forEach(Worker::kill);
    cluster.worker("w1").boot();
    cluster.run(RECOVERY_MILLIS);
    assertThat(cluster.worker("w1").machine().orElseThrow().status().state())
        .isEqualTo("restarting");
    cluster.worker("w2").boot();
    cluster.run(RECOVERY_MILLIS);
    assertThat(cluster.running()).singleElement().matches(each -> each.status.attemptNumber() == 2);
  }

  @Test
  void aProgramThatIsCancelledWhileItsWorkerIsDeadIsNotStartedAgain() {
    var cluster = new SimulatedHolders(random, 3, 5);
    cluster.host().kill();
    cluster.worker("w2").cancel();
    cluster.run(RECOVERY_MILLIS);
    cluster.host().boot();
    cluster.run(RECOVERY_MILLIS);
    assertThat(endOf(cluster)).isEqualTo("cancelled");
    assertThat(cluster.attempts).hasSize(1);
  }

  @Test
  void aDrainedHolderIsNeededUntilTheProgramCanSurviveAnotherLoss() {
    var cluster = new SimulatedHolders(random, 4, 1);
    Worker drained = cluster.worker("w2");
    HolderStateMachine holder = drained.machine().orElseThrow();
    drained.leaving = true;
    for (int millis = 0; holder.isNeeded(); millis += 100) {
      assertThat(millis).as("simulated time").isLessThan(10_000);
      cluster.run(100);
    }
    assertThat(holder.record().holders()).containsExactly("w0", "w1", "w3");

    drained.kill();
    cluster.host().kill();
    cluster.run(RECOVERY_MILLIS);
    assertThat(cluster.running()).singleElement().matches(each -> each.status.attemptNumber() == 2);
  }

  @Test
  void aMoveUsesNoRestartAndWaitsForNoLease() {
    var cluster = new SimulatedHolders(random, 4, 1);
    cluster.host().leaving = true;
    cluster.run(LEASE_MILLIS);
    assertThat(cluster.running())
        .singleElement()
        .extracting(each -> each.status.attempt())
        .isEqualTo(new ProgramStatus.Attempt(2, "w1", 1));
    assertThat(cluster.worker("w0").machine().orElseThrow().isHolder()).isFalse();
  }
}

package io.cusinart.sharding.replication;

import static io.cusinart.sharding.replication.SimulatedDeployment.SHARDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.membership.seeds.SharedOutage;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.sharding.replication.SimulatedDeployment.Fault;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a store without disks through all changes between one and four replicas. */
@Tag("cluster")
@Tag("slow")
final class SimulatedDeploymentTest {

  /** The ways in which a downing strategy can end a partition. */
  enum Downing {
    NOBODY,
    ONE_SIDE,
    ALL,
    EACH_OTHER
  }

  private static SimulatedDeployment start(int count) {
    return new SimulatedDeployment(count, TestSeed.get(), false);
  }

  /** Returns the numbers of replicas at the start, of those that stop, and of new ones. */
  static List<Arguments> changes() {
    var all = new ArrayList<Arguments>();
    for (int before = 1; before <= 4; before++) {
      for (int stopped = 1; stopped <= before; stopped++) {
        for (int after = Math.max(1, before - stopped); after <= 4; after++) {
          all.add(Arguments.of(before, stopped, after - before + stopped));
        }
      }
    }
    return all;
  }

  @ParameterizedTest
  @MethodSource("changes")
  @Tag("long")
  void simultaneousStopsLoseNothing(int before, int stopped, int added) {
    SimulatedDeployment app = start(before);
    app.add(added);
    app.cluster.advance(Duration.ofMillis(app.cluster.random().nextInt(100, 800)));

    app.terminate(app.oldest(stopped));

    assertThat(app.write()).isEqualTo(SHARDS);
    app.settle();
    assertThat(app.issues("")).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("changes")
  @Tag("long")
  void storeReturnsAfterKillsWhileShardsMove(int before, int stopped, int added) {
    SimulatedDeployment app = start(before);
    List<SimulatedNode> killed = app.oldest(stopped);
    app.add(added);
    app.cluster.advance(Duration.ofMillis(app.cluster.random().nextInt(200, 800)));

    app.kill(killed);
    app.delist(killed);
    app.settle();

    if (app.write() < SHARDS) {
      assertThat(stopped).isGreaterThanOrEqualTo(Math.min(before, 2));
      assertThat(app.issues("lost-results")).hasSameSizeAs(app.replicas);
    }
  }

  @Test
  void scalingDownToOneReplicaAndReplacingItLosesNothing() {
    SimulatedDeployment app = start(4);
    app.terminate(app.oldest(3));
    app.add(1);
    app.cluster.advance(Duration.ofMillis(100));
    app.terminate(app.oldest(1));

    assertThat(app.write()).isEqualTo(SHARDS);
    app.settle();
    assertThat(app.issues("")).isEmpty();
  }

  @Test
  void killsOfOneReplicaAtATimeNeedNoRecovery() {
    SimulatedDeployment app = start(3);
    for (int i = 0; i < 3; i++) {
      app.kill(app.oldest(1));
      app.add(1);
      app.settle();
    }

    assertThat(app.write()).isEqualTo(SHARDS);
    assertThat(app.issues("")).isEmpty();
  }

  @Test
  void survivorIsNotReadyUntilTheOthersAreKnownToHaveEndedAndThenWarnsForAWhile() {
    SimulatedDeployment app = start(3);
    List<SimulatedNode> killed = app.oldest(2);
    app.advanceSeconds(1);
    app.kill(killed);
    app.advanceSeconds(30);
    assertThat(app.issues(""))
        .singleElement()
        .matches(each -> each.blocking() && each.text().contains("may still be running"));

    app.delist(killed);
    app.settle();

    assertThat(app.write()).isEqualTo(SHARDS);
    assertThat(app.issues(""))
        .singleElement()
        .matches(each -> !each.blocking() && each.text().contains("writes may be lost"));
    app.replicas.getFirst().setClockAhead(Duration.ofMinutes(11));
    assertThat(app.issues("")).isEmpty();
  }

  @Test
  void restartsWithTheSameNamesNeedNoOtherEvidence() {
    SimulatedDeployment app = start(3);
    List<SimulatedNode> killed = app.oldest(2);
    app.advanceSeconds(1);
    app.kill(killed);
    killed.forEach(SimulatedNode::start);
    killed.forEach(app::open);
    app.settle();

    assertThat(app.write()).isEqualTo(SHARDS);
  }

  @Test
  void replicasThatAllStopDoNotWaitForEachOther() {
    SimulatedDeployment app = start(3);
    Duration before = app.cluster.now();

    app.terminate(app.oldest(3));

    assertThat(app.cluster.now().minus(before)).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void replicaRecoversFromTheEndOfMembersThatItHasNeverMet() {
    SimulatedDeployment app = start(3);
    List<SimulatedNode> first = app.oldest(3);
    app.kill(app.oldest(2));
    app.advanceSeconds(5);
    app.add(1);
    app.advanceSeconds(2);
    app.kill(app.oldest(1));
    app.delist(first);
    app.settle();

    assertThat(app.write()).isZero();
    assertThat(app.issues("lost-results")).hasSize(1);
  }

  @Test
  void replicaCreatesAStoreIfItsPredecessorEndedWithoutAReply() {
    SimulatedDeployment app = start(1);
    List<SimulatedNode> killed = app.oldest(1);
    app.kill(killed);
    app.add(1);
    app.advanceSeconds(70);
    assertThat(app.issues("shards-")).singleElement().matches(HealthIssue::blocking);

    app.delist(killed);
    app.settle();

    assertThat(app.write()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void storeRecoversOnceTheNameHasDroppedADeadMachine(Fault fault) {
    SimulatedDeployment app = start(2);
    app.fault = fault;
    List<SimulatedNode> killed = app.oldest(1);
    app.kill(killed);
    app.add(1);
    app.advanceSeconds(20);
    assertThat(app.issues("shards-")).hasSize(2).allMatch(SharedOutage::isMarked);

    app.delist(killed);
    app.settle();

    assertThat(app.write()).isEqualTo(SHARDS);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void successorsCreateNoStoreWhileTheLastOldReplicaIsPaused(int dead) {
    SimulatedDeployment app = start(dead + 1);
    SimulatedNode survivor = app.replicas.getLast();
    List<SimulatedNode> killed = app.oldest(dead);
    app.advanceSeconds(1);
    app.separate(app.replicas);
    app.kill(killed);
    app.delist(killed);
    app.pause(survivor);
    app.add(Math.max(1, dead));
    app.advanceSeconds(20);
    assertThat(app.writableFrom(app.replicas.getLast())).isEmpty();
    assertThat(app.replicas.getLast().healthIssues()).anyMatch(HealthIssue::blocking);

    app.resume(survivor);
    app.merge(List.of(survivor));
    app.settle();

    assertThat(app.write()).isEqualTo(SHARDS);
    assertThat(app.issues("lost-").isEmpty()).isEqualTo(dead == 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20, 100, 300, 1_000})
  void pauseAtAnyMomentOfADeploymentLosesNothing(int millis) {
    SimulatedDeployment app = start(1);
    app.add(1);
    app.cluster.advance(Duration.ofMillis(millis + app.cluster.random().nextInt(millis + 1)));
    SimulatedNode sleeper = app.replicas.get(app.cluster.random().nextInt(2));
    app.pause(sleeper);
    sleeper.suspect();
    app.advanceSeconds(20);
    sleeper.remove();
    app.advanceSeconds(app.cluster.random().nextInt(70));

    app.resume(sleeper);
    sleeper.rejoin();
    app.settle();
    app.terminate(app.oldest(1));

    assertThat(app.write()).isEqualTo(SHARDS);
    assertThat(app.issues("lost-")).isEmpty();
  }

  @Test
  void noStoreIsCreatedWhileAReplicaOutsideTheClusterAnswers() {
    SimulatedDeployment app = start(1);
    app.separate(app.replicas);
    app.add(1);
    app.advanceSeconds(90);

    assertThat(app.writableFrom(app.replicas.getLast())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void successorOfADeadMachineStartsAndWarns(boolean deleted) {
    SimulatedDeployment app = start(1);
    List<SimulatedNode> killed = app.oldest(1);
    app.kill(killed);
    app.advanceSeconds(5);
    app.add(1);
    app.advanceSeconds(deleted ? 10 : 60);
    app.delist(deleted ? killed : List.of());

    assertThat(app.write()).isZero();
    assertThat(app.issues("lost-")).singleElement().asString().contains("node-1:7000");
  }

  @ParameterizedTest
  @CsvSource({"DROPS, 1, 1", "REJECTS, 2, 2", "ACCEPTS_SILENTLY, 1, 3", "REJECTS, 4, 1"})
  void splitIsReportedAndEndsWithTheOriginalStore(Fault fault, int old, int added) {
    SimulatedDeployment app = start(old);
    app.fault = fault;
    app.addApart(added);
    app.advanceSeconds(65);
    app.enlargeStoreOf(old == 4 ? app.replicas.getFirst() : app.replicas.getLast());
    assertThat(app.writableFrom(app.replicas.getLast())).hasSize(SHARDS);
    assertThat(app.issues("seeds"))
        .hasSize(old + added)
        .allMatch(each -> !each.blocking() && each.text().contains("7000 and 7001"));

    app.merge(app.oldest(old));
    app.settle();

    assertThat(app.write()).isEqualTo(SHARDS);
    assertThat(app.issues(""))
        .hasSize(old + added)
        .allMatch(each -> each.check().equals("lost-results") && each.text().contains("second"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 1_000, 2_900, 3_100, 4_000})
  @Tag("long")
  void pauseWhileTwoStoresMeetNeverDropsTheOriginal(int millis) {
    SimulatedDeployment app = start(2);
    app.addApart(3);
    app.advanceSeconds(65);
    app.enlargeStoreOf(app.replicas.getLast());
    assertThat(app.writableFrom(app.replicas.getLast())).hasSize(SHARDS);
    app.merge(app.oldest(2));
    app.cluster.advance(Duration.ofMillis(millis + app.cluster.random().nextInt(200)));

    SimulatedNode sleeper = app.replicas.get(app.cluster.random().nextInt(5));
    app.pause(sleeper);
    app.advanceSeconds(3);
    sleeper.suspect();
    app.advanceSeconds(10);
    app.resume(sleeper);
    sleeper.trust();
    app.settle();

    assertThat(app.write()).isEqualTo(SHARDS);
    assertThat(app.issues("lost-results")).hasSize(5);
  }

  @Test
  void originalStoreStaysAfterTheFoundersOfTheSecondWereReplaced() {
    SimulatedDeployment app = start(1);
    app.addApart(1);
    app.advanceSeconds(65);
    SimulatedNode founder = app.replicas.getLast();
    app.enlargeStoreOf(founder);
    app.add(1);
    app.partition(app.oldest(1));
    app.settle();
    app.terminate(List.of(founder));

    app.merge(app.oldest(1));
    app.settle();

    assertThat(app.write()).isEqualTo(SHARDS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sizeDecidesIfTheSecondStoreKnewOfNoOtherReplica(boolean larger) {
    SimulatedDeployment app = start(1);
    app.delist(app.oldest(1));
    app.addApart(1);
    app.settle();
    assertThat(app.writableFrom(app.replicas.getLast())).hasSize(SHARDS);
    app.enlargeStoreOf(larger ? app.replicas.getLast() : app.replicas.getFirst());

    app.merge(app.oldest(1));
    app.settle();

    assertThat(app.write()).isEqualTo(larger ? 0 : SHARDS);
  }

  @Test
  void twoStoresOnDisksAcceptNoWritesInATieFromTheMomentTheyMeet() {
    var app = new SimulatedDeployment(1, TestSeed.get(), true);
    app.addApart(1);
    app.advanceSeconds(65);
    assertThat(app.writableFrom(app.replicas.getLast())).hasSize(SHARDS);

    app.merge(app.oldest(1));
    SimulatedNode mover = app.replicas.getFirst();
    while (mover.services().membership().now().member(mover.peer().incarnation()).isEmpty()) {
      app.cluster.advance(Duration.ofMillis(1));
    }

    assertThat(app.replicas).allMatch(each -> app.writableFrom(each).isEmpty());
    assertThat(app.issues("")).hasSize(2).allMatch(HealthIssue::blocking);
    app.kill(List.of(app.replicas.getLast()));
    assertThat(app.write()).isEqualTo(SHARDS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void originalStoreWithoutAMajorityIsRecoveredAndStays(boolean larger) {
    SimulatedDeployment app = start(3);
    List<SimulatedNode> killed = app.oldest(2);
    app.addApart(2);
    app.advanceSeconds(65);
    assertThat(app.writableFrom(app.replicas.getLast())).hasSize(SHARDS);
    app.enlargeStoreOf(larger ? app.replicas.getLast() : app.replicas.getFirst());
    app.advanceSeconds(1);
    app.kill(killed);
    app.delist(killed);

    app.merge(app.oldest(1));
    app.settle();

    assertThat(app.write()).isEqualTo(SHARDS);
    assertThat(app.issues("lost-results")).hasSize(3);
  }

  static Stream<Arguments> partitions() {
    return Stream.of(Downing.values())
        .flatMap(downing ->
            Stream.of(
                Arguments.of(2, 1, downing),
                Arguments.of(3, 2, downing),
                Arguments.of(4, 1, downing),
                Arguments.of(4, 2, downing)));
  }

  @ParameterizedTest
  @MethodSource("partitions")
  void partitionGivesNoSecondWritableCopyAndLosesNothing(int count, int cut, Downing downing) {
    SimulatedDeployment app = start(count);
    List<SimulatedNode> side = app.oldest(cut);
    List<SimulatedNode> removed =
        switch (downing) {
          case NOBODY, EACH_OTHER -> List.of();
          case ONE_SIDE -> side;
          case ALL -> app.oldest(count);
        };
    app.partition(side);
    removed.forEach(SimulatedNode::remove);
    app.separate(downing == Downing.EACH_OTHER ? side : List.of());
    app.advanceSeconds(15);

    List<Integer> here = app.writableFrom(side.getFirst());
    assertThat(app.writableFrom(app.replicas.getLast())).noneMatch(here::contains);

    app.heal();
    removed.forEach(SimulatedNode::rejoin);
    app.settle();
    assertThat(app.write()).isEqualTo(SHARDS);
    assertThat(app.issues("")).isEmpty();
  }

  @Test
  void partitionedReplicaDoesNotRecoverShardsThatHaveMovedToNodesThatItDoesNotKnow() {
    SimulatedDeployment app = start(3);
    List<SimulatedNode> first = app.oldest(3);
    app.separate(app.oldest(1));
    app.add(1);
    app.partition(app.oldest(1));
    app.advanceSeconds(10);
    app.terminate(first.subList(1, 3));
    app.advanceSeconds(20);

    assertThat(app.writableFrom(first.getFirst())).isEmpty();
    assertThat(app.write()).isEqualTo(SHARDS);
  }

  @Test
  void shardsOnDisksNeitherShrinkNorRecoverByThemselves() {
    var app = new SimulatedDeployment(3, TestSeed.get(), true);
    app.terminate(app.oldest(2));
    app.advanceSeconds(30);

    assertThat(app.writableFrom(app.replicas.getFirst())).isEmpty();
    assertThat(app.issues("")).singleElement().matches(each -> !each.blocking());
  }
}

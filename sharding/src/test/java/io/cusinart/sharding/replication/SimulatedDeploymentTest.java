package io.cusinart.sharding.replication;

import static io.cusinart.sharding.replication.SimulatedDeployment.SHARDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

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
    assertThat(app.issues("")).singleElement().matches(HealthIssue::blocking);

    app.delist(killed);
    app.settle();

    assertThat(app.write()).isZero();
  }

  @Test
  void lostStoreGivesWayToTheOneThatNewReplicasUse() {
    SimulatedDeployment app = start(3);
    List<SimulatedNode> killed = app.oldest(2);
    app.separate(app.oldest(3));
    app.kill(killed);
    app.add(1);
    app.delist(killed);
    assertThat(app.writableFrom(app.replicas.getLast())).hasSize(SHARDS);

    app.heal();
    app.settle();

    assertThat(app.writableFrom(app.replicas.getFirst())).hasSize(SHARDS);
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

package io.cusinart.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failure detection and removal in simulated clusters of up to 200 members, with fixed seeds. */
@Tag("slow")
@Tag("pure")
final class MembershipSimulationTest {
  private static final int WORKERS = 190;
  private static final int CLIENTS = 10;
  private static final int MEMBERS = WORKERS + CLIENTS;

  private static Set<Integer> pick(long seed, int count, int bound) {
    var all = new ArrayList<>(IntStream.range(0, bound).boxed().toList());
    Collections.shuffle(all, new Random(seed));
    return Set.copyOf(all.subList(0, count));
  }

  private static double idleMessagesPerSecond(int workers) {
    var cluster = new SimulatedDetectors(1, workers, 0);
    return IntStream.range(0, workers).mapToLong(cluster::messagesOf).max().orElseThrow()
        / cluster.seconds();
  }

  @Test
  void idleWorkOfAMemberDoesNotGrowWithTheCluster() {
    assertThat(idleMessagesPerSecond(MEMBERS))
        .isLessThan(1.1 * idleMessagesPerSecond(6))
        .isLessThan(idleMessagesPerSecond(3));
  }

  @Test
  void silentWorkerIsReportedWithinFiveSecondsAndRemovedAfterAboutTwenty() {
    var cluster = new SimulatedDetectors(2, WORKERS, CLIENTS);
    double start = cluster.seconds();

    cluster.pause(7, 1_000);
    cluster.run(5);
    assertThat(cluster.everReported()).containsExactly(7);
    cluster.run(26);

    assertThat(cluster.removedAt()).containsOnlyKeys(7);
    assertThat(cluster.removedAt().get(7)).isBetween(start + 19, start + 25);
  }

  @Test
  void pausedAndStarvedMembersAreNotRemovedAndAccuseNobody() {
    var cluster = new SimulatedDetectors(3, WORKERS, CLIENTS);
    Set<Integer> slow = pick(3, 40, MEMBERS);
    List<Integer> paused = slow.stream().sorted().limit(10).toList();

    slow.stream().filter(each -> !paused.contains(each)).forEach(each -> cluster.starve(each, 5));
    paused.forEach(each -> cluster.pause(each, 14));
    cluster.run(45);

    assertThat(cluster.removedAt()).isEmpty();
    assertThat(cluster.everReported()).containsAll(paused).isSubsetOf(slow);
  }

  @Test
  void briefBadLinkIsNotReportedBecauseHelpersReachBothEnds() {
    var cluster = new SimulatedDetectors(4, 24, 0);

    cluster.cut(0, cluster.neighborsOf(0).getFirst());
    cluster.run(8);
    cluster.heal();
    cluster.run(20);

    assertThat(cluster.everReported()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 8, 24, WORKERS})
  void lastingBadLinkRemovesOnlyItsYoungerEnd(int workers) {
    var cluster = new SimulatedDetectors(workers, workers, 2);
    int one = workers / 2;
    int other = cluster.neighborsOf(one).getFirst();

    cluster.cut(one, other);
    cluster.run(50);

    assertThat(cluster.removedAt().keySet().stream().filter(each -> each < workers))
        .containsExactly(Math.max(one, other));
  }

  @Test
  void badLinksOfClientsAreNeverReported() {
    var cluster = new SimulatedDetectors(5, 3, 2);

    cluster.cut(3, 4, 0);
    cluster.cut(4, 1, 2);
    cluster.run(90);

    assertThat(cluster.everReported()).isEmpty();
    assertThat(cluster.removedAt()).isEmpty();
  }

  @Test
  void clientThatNoWorkerReachesIsRemovedAndLeaves() {
    var cluster = new SimulatedDetectors(6, 24, 2);

    cluster.partition(Set.of(25));
    cluster.run(40);

    assertThat(cluster.removedAt()).containsOnlyKeys(25);
    assertThat(cluster.running()).hasSize(25).doesNotContain(25);
  }

  @Test
  void minorityOfTwoHundredMembersLeavesAndRemovesNoneOfTheMajority() {
    assertOnlyTheMajoritySurvives(7, WORKERS, CLIENTS, pick(7, 6, MEMBERS));
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(ints = {1, 30, 90})
  void largerMinoritiesOfTwoHundredMembersLeave(int size) {
    assertOnlyTheMajoritySurvives(size, WORKERS, CLIENTS, pick(size, size, MEMBERS));
  }

  @Test
  void everyPartitionOfASmallerClusterLeavesOnlyTheMajority() {
    LongStream.range(0, 40)
        .forEach(seed -> {
          var random = new Random(seed);
          int workers = random.nextInt(3, 25);
          Set<Integer> minority = pick(seed, random.nextInt(1, (workers + 1) / 2), workers + 2);
          assertOnlyTheMajoritySurvives(seed, workers, 2, minority);
        });
  }

  @Test
  void evenPartitionKeepsTheLowestAddress() {
    assertOnlyTheMajoritySurvives(8, 12, 0, Set.of(1, 3, 5, 7, 9, 11));
  }

  private static void assertOnlyTheMajoritySurvives(
      long seed, int workers, int clients, Set<Integer> minority) {
    var cluster = new SimulatedDetectors(seed, workers, clients);
    Set<Integer> majority =
        IntStream.range(0, workers + clients)
            .filter(each -> !minority.contains(each))
            .boxed()
            .collect(Collectors.toSet());

    cluster.partition(minority);
    cluster.run(60);

    assertThat(cluster.running()).as("seed %d", seed).hasSameElementsAs(majority);
    assertThat(cluster.removedAt().keySet()).as("seed %d", seed).isEqualTo(minority);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5, 24})
  void workerThatIsPartitionedSoonAfterAnOutageLeavesOnTime(int workers) {
    var cluster = new SimulatedDetectors(workers, workers, 0);
    cluster.partition(Set.of(1));
    cluster.run(6);
    cluster.heal();
    cluster.run(2);

    cluster.partition(Set.of(1));
    cluster.run(26);

    assertThat(cluster.removedAt()).containsOnlyKeys(1);
    assertThat(cluster.running()).doesNotContain(1);
  }

  @Test
  void partitionThatHealsWithinFifteenSecondsRemovesNobody() {
    var cluster = new SimulatedDetectors(9, 24, 2);

    cluster.partition(pick(9, 10, 26));
    cluster.run(15);
    cluster.heal();
    cluster.run(30);

    assertThat(cluster.removedAt()).isEmpty();
  }
}

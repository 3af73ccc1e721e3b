package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests, in simulated time, what joins and failures cost the writers and the other nodes. */
@Tag("pure")
final class SimulatedGrowthTest {

  private static final Duration WRITE_INTERVAL = Duration.ofMillis(400);
  private static final Duration NO_PAUSE = Duration.ofMillis(200);

  private final List<Duration> waits = new ArrayList<>();

  private static SimulatedShards settled(int workers, int count) {
    var settings = ShardSettings.DEFAULT.withSpace(new HashSpace(count, 3));
    var shards = new SimulatedShards(workers, 2, settings);
    shards.advanceSeconds(5);
    return shards;
  }

  /** Writes to all shards through a node, each after its previous reply, until the test ends. */
  private void startWriters(SimulatedShards shards, int node) {
    for (int shard = 0; shard < shards.on(node).count(); shard++) {
      write(shards, node, shard);
    }
    shards.advanceSeconds(1);
  }

  private void write(SimulatedShards shards, int node, int shard) {
    Duration start = shards.cluster.now();
    var scheduler = shards.cluster.node(node).services().scheduler();
    var _ =
        shards
            .on(node)
            .execute(shard, Registers.bytes("write a x"))
            .whenComplete((_, _) -> {
              waits.add(shards.cluster.now().minus(start));
              var _ = scheduler.after(WRITE_INTERVAL, () -> write(shards, node, shard));
            });
  }

  private Duration longestWait() {
    return Collections.max(waits);
  }

  /** Waits until all shards have the leaders that they should have, and a new node is one. */
  private static void awaitBalance(SimulatedShards shards, SimulatedNode added) {
    RaftShards seen = shards.on(1);
    shards.advanceUntil(() ->
        IntStream.range(0, seen.count())
                .allMatch(i -> seen.leaderOf(i).equals(seen.firstOwnerOf(i)))
            && IntStream.range(0, seen.count())
                .mapToObj(seen::leaderOf)
                .anyMatch(Optional.of(added.id())::equals));
    // A shard that keeps its leader may still be moving a follower.
    shards.advanceUntil(() -> shards.list(1).stream().allMatch(ShardStatus::healthy));
    shards.advanceSeconds(1);
    assertThat(shards.list(1)).allMatch(ShardStatus::healthy);
  }

  /** Returns the time of the first event after the pause of a node that contains a text. */
  private static double secondsOf(SimulatedShards shards, String text) {
    return shards.cluster.history().stream()
        .dropWhile(each -> !each.contains("is paused"))
        .filter(each -> each.contains(text))
        .mapToDouble(each -> Double.parseDouble(each.substring(0, each.indexOf(" s "))))
        .findFirst()
        .orElseThrow();
  }

  /** Counts the exchanges of reports, in steps whose events the history can hold. */
  private static long countExchanges(SimulatedShards shards, int seconds) {
    long count = 0;
    for (int step = 0; step < seconds * 4; step++) {
      String last = shards.cluster.history().getLast();
      shards.cluster.advance(Duration.ofMillis(250));
      List<String> history = shards.cluster.history();
      assertThat(history).contains(last);
      count +=
          history.stream()
              .skip(history.lastIndexOf(last) + 1)
              .filter(each -> each.contains("is called GetState"))
              .count();
    }
    return count;
  }

  @Test
  void nodeThatStallsWhileItStartsDoesNotStallWriters() {
    SimulatedShards shards = settled(3, 12);
    startWriters(shards, 1);

    SimulatedNode added = shards.add();
    shards.advanceSeconds(4);
    added.pause();
    shards.advanceSeconds(3);
    added.resume();
    awaitBalance(shards, added);

    assertThat(longestWait()).isLessThan(NO_PAUSE);
  }

  @Test
  void shardsInUseDoNotDependOnNewNodesThatKeepStalling() {
    SimulatedShards shards = settled(3, 12);
    startWriters(shards, 1);

    List<SimulatedNode> added = List.of(shards.add(), shards.add());
    for (int stall = 0; stall < 5; stall++) {
      shards.advanceSeconds(4);
      added.forEach(SimulatedNode::pause);
      shards.advanceSeconds(2);
      added.forEach(SimulatedNode::resume);
    }
    awaitBalance(shards, added.getLast());

    assertThat(longestWait()).isLessThan(NO_PAUSE);
  }

  @Test
  void growthFromThreeNodesToFiveDoesNotPauseWriters() {
    SimulatedShards shards = settled(3, 12);
    startWriters(shards, 1);

    shards.add();
    awaitBalance(shards, shards.add());

    assertThat(longestWait()).isLessThan(NO_PAUSE);
  }

  @Test
  void followersThatHaveNeverExchangedAMessageElectALeaderInOneRound() {
    SimulatedShards shards = settled(3, 1);
    int leader = shards.leaderSeenBy(1);

    shards.cluster.node(leader).pause();
    shards.advanceSeconds(5);

    assertThat(secondsOf(shards, "preVote=false, granted=true") - secondsOf(shards, "is connected"))
        .isLessThan(0.05);
  }

  @Test
  void newLeaderDoesNotMakeAllWorkersCallEachOther() {
    SimulatedShards shards = settled(10, 1);
    shards.advanceSeconds(3);

    shards.cluster.node(shards.leaderSeenBy(1)).suspect();

    assertThat(countExchanges(shards, 1)).isPositive().isLessThan(10 * 9);
  }

  @Test
  void idleClientAsksAFewWorkersEachSecond() {
    SimulatedShards shards = settled(8, 1);
    shards.open(shards.cluster.addClient());
    shards.advanceSeconds(4);

    assertThat(countExchanges(shards, 3)).isBetween(3L, 3L * 3);
  }
}

package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the heartbeats of twelve idle groups on three simulated nodes. */
final class SimulatedHeartbeatsTest {

  private final SimulatedShards shards =
      new SimulatedShards(3, 1, ShardSettings.DEFAULT.withSpace(new HashSpace(12, 3)));

  @BeforeEach
  void becomeIdle() {
    assertThat(shards.execute(1, "append a x")).isEqualTo("x");
    shards.advanceSeconds(20);
  }

  /** Returns the events of the simulation during the next seconds. */
  private List<String> eventsDuring(int seconds) {
    String last = shards.cluster.history().getLast();
    shards.advanceSeconds(seconds);
    List<String> history = shards.cluster.history();
    assertThat(history).contains(last);
    return history.subList(history.lastIndexOf(last) + 1, history.size());
  }

  @Test
  void eachNodeSendsEachPeerOneMessageOfHeartbeatsAndOneOfRepliesPerInterval() {
    List<String> received =
        eventsDuring(5).stream().filter(each -> each.contains("Append")).toList();

    assertThat(received).allMatch(each -> each.contains("gets Heartbeats["));
    // Six directed pairs and ten intervals. Twelve groups by themselves would send 480 messages.
    assertThat(received).hasSizeBetween(6 * 10, 6 * 10 * 2);
  }

  @Test
  void combinedHeartbeatsKeepTheLeaders() {
    List<String> leaders = shards.list(1).stream().map(ShardStatus::leader).toList();

    IntStream.range(0, 12)
        .forEach(_ -> assertThat(eventsDuring(5)).noneMatch(each -> each.contains("RequestVote")));

    assertThat(shards.list(1)).extracting(ShardStatus::leader).isEqualTo(leaders);
  }

  /** Turns red when the heartbeats that confirm a read wait for those of other groups. */
  @Test
  void readsDoNotWaitForOtherGroups() {
    shards.cluster.setLatency(Duration.ofNanos(200_000), Duration.ofNanos(200_000));
    Duration end = shards.cluster.now().plusSeconds(2);
    while (shards.cluster.now().compareTo(end) < 0) {
      Duration start = shards.cluster.now();
      assertThat(shards.query(1, "a")).isEqualTo("x");
      assertThat(shards.cluster.now().minus(start)).isLessThan(Duration.ofMillis(5));
    }
  }
}

package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands for which {@code apply} throws. */
final class FailedCommandTest {

  private static TranscriptCluster cluster(int nodes, int seed) {
    var shard = new TranscriptCluster(nodes, seed, 2_000);
    shard.fails = (_, command) -> command.startsWith("!");
    shard.write(1, "a");
    shard.pad(1, seed % 2 * 20, 200); // Odd seeds have a snapshot.
    return shard;
  }

  private static void send(TranscriptCluster shard, int node, String... commands) {
    for (String each : commands) {
      var _ = shard.on(node).execute(0, Registers.bytes(each));
    }
    shard.advance(7); // The client is still retrying.
  }

  /** Skips the command at the replica with the longest log, and returns its preview. */
  private static String skip(TranscriptCluster shard, int... nodes) throws IOException {
    var faults = new TreeMap<Long, Map.Entry<Integer, JsonNode>>();
    for (int node : nodes) {
      for (JsonNode each :
          new JsonMapper().readTree(shard.command(node, "faults")).path("faults")) {
        faults.put(each.at("/last/index").asLong(), Map.entry(node, each));
      }
    }
    Map.Entry<Integer, JsonNode> best = faults.lastEntry().getValue();
    shard.cluster.await(
        shard.node(best.getKey()).command("shards", "skip", best.getValue().toString()));
    shard.advance(5);
    return best.getValue().path("preview").asText();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void skippedCommandsLeaveNoTraceOnAnyReplica(int seed) throws IOException {
    TranscriptCluster shard = cluster(3, seed);
    shard.kill(3);
    shard.advance(5);
    send(shard, shard.leaderSeenBy(1), "b", "!1", "c", "!\n", "d");
    assertThat(shard.node(1).healthIssues())
        .singleElement()
        .matches(each -> !each.blocking())
        .asString()
        .contains("command 1 of entry", "a bug", "shards skip");

    assertThat(skip(shard, 1, 2)).isEqualTo("!1");
    assertThat(skip(shard, 1, 2)).isEqualTo("!\\x0a");
    shard.write(1, "e");
    shard.start(3);
    assertThat(Stream.of(1, 2, 3).map(shard::stateOf)).containsOnly("abcde");

    shard.fails = (node, command) -> node == 1 && command.startsWith("!");
    shard.kill(1, 2, 3);
    shard.start(1, 2, 3);
    assertThat(Stream.of(1, 2, 3).map(shard::stateOf)).containsOnly("abcde");
    assertThat(shard.node(1).healthIssues()).isEmpty();
  }

  @Test
  void retryOfASkippedCommandIsRefused() throws IOException {
    TranscriptCluster shard = cluster(1, 2);
    CompletionStage<byte[]> reply = shard.on(1).execute(0, Registers.bytes("!"));
    shard.advance(1);
    skip(shard, 1);

    assertThatThrownBy(() -> shard.cluster.await(reply))
        .hasCauseInstanceOf(RuntimeFailure.Indeterminate.class);
    assertThat(shard.read(1)).isEqualTo("a");
  }

  @Test
  void correctedCodeAppliesTheCommand() {
    TranscriptCluster shard = cluster(3, 1);
    send(shard, 1, "!");
    assertThatThrownBy(() -> shard.read(1)).hasMessageContaining("shards skip");
    shard.fails = (_, _) -> false;
    shard.kill(1, 2, 3);
    shard.start(1, 2, 3);

    assertThat(shard.read(1)).isEqualTo("a!");
  }

  @Test
  void failureOnOneNodeStopsOnlyItsReplica() {
    TranscriptCluster shard = cluster(3, 1);
    int leader = shard.leaderSeenBy(1);
    shard.fails = (node, _) -> node == leader;
    shard.write(leader, "b");
    shard.advance(2);

    assertThat(shard.read(leader)).isEqualTo("ab");
    assertThat(shard.command(leader, "faults")).isEqualTo("{\"faults\":[]}");
    assertThat(shard.node(leader).healthIssues()).singleElement().matches(HealthIssue::blocking);
  }

  @Test
  void replicaWhoseSnapshotHasASkippedCommandStops() throws IOException {
    TranscriptCluster shard = cluster(3, 2);
    int lucky = shard.leaderSeenBy(1);
    int[] others = IntStream.rangeClosed(1, 3).filter(each -> each != lucky).toArray();
    shard.fails = (node, command) -> node != lucky && command.equals("!");
    var _ = shard.on(lucky).execute(0, Registers.bytes("!"));
    shard.pad(lucky, 1, 3_000);
    shard.advance(1);
    shard.kill(1, 2, 3);
    shard.settings = shard.settings.withSnapshotBytes(1 << 20);
    shard.start(others);
    skip(shard, others);
    shard.start(lucky);
    assertThat(shard.command(lucky, "faults")).contains("that this replica has applied");
    shard.command(lucky, "discard");
    shard.advance(10);

    assertThat(shard.read(lucky)).isEqualTo("a");
    assertThat(shard.stateOf(lucky)).isEqualTo("a");
  }

  @Test
  void exhaustedHeapIsReportedToTheScheduler() {
    TranscriptCluster shard = cluster(1, 2);
    shard.fails =
        (_, _) -> {
          throw new OutOfMemoryError("simulated");
        };

    assertThatThrownBy(() -> shard.write(1, "b")).isInstanceOf(OutOfMemoryError.class);
  }

  @Test
  void onlyACommandThatHasFailedCanBeSkipped() {
    TranscriptCluster shard = cluster(1, 2);
    send(shard, 1, "!");
    String other = "{\"shard\":0,\"command\":{\"entry\":3,\"position\":0}}";

    assertThatThrownBy(() -> shard.cluster.await(shard.node(1).command("shards", "skip", other)))
        .hasMessageContaining("nothing was changed");
    assertThatThrownBy(() -> shard.command(1, "skip")).hasMessageContaining("skip needs a command");
  }
}

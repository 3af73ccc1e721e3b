package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the founding of shards, and a drain, on real nodes in this JVM. */
@Tag("cluster")
@Tag("required")
@Tag("slow")
final class StoreFoundingTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static NodeSettings settings(String name, int port, Path data) {
    return NodeSettings.defaults()
        .withName(name)
        .withPort(port)
        .withData(data.resolve(name).toString());
  }

  private static RaftShards open(Cusinart node, Duration timeout) {
    return RaftShards.open(
        node.services(), "test", SimulatedShards.SETTINGS.withTimeout(timeout), Registers::new);
  }

  private static String append(RaftShards shards, String text) {
    return Registers.text(
        shards.execute(0, Registers.bytes("append a " + text)).toCompletableFuture().join());
  }

  @Test
  void shardsAreFoundedOnlyWithAllSeedsAndOutliveTheDrainOfOne(@TempDir Path data) {
    List<Integer> ports = FreePorts.pick(2);
    int first = ports.getFirst();
    int second = ports.getLast();
    List<String> seeds = List.of("127.0.0.1:" + first, "localhost:" + second);
    try (var a = Cusinart.start(settings("a", first, data).withSeeds(seeds))) {
      RaftShards onA = open(a, Duration.ofMillis(500));
      assertThatThrownBy(() -> append(onA, "early"))
          .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
      assertThat(a.services().findFoundingObstacle().orElseThrow()).contains(seeds.getLast());

      try (var b = Cusinart.start(settings("b", second, data).withSeeds(seeds));
          var operator = OperatorClient.of(a.self().address(), NodeSettings.defaults())) {
        RaftShards onB = open(b, TIMEOUT);
        assertThat(append(onB, "x")).isEqualTo("x");
        await()
            .atMost(TIMEOUT)
            .ignoreException(RuntimeFailure.Invalid.class)
            .until(() -> operator.drain(false, false, "ada").begun());
        await().atMost(TIMEOUT).until(() -> b.services().membership().now().others().isEmpty());
        assertThat(append(onB, "y")).isEqualTo("xy");
      }
    }
  }

  @Test
  @Tag("long")
  void seedlessNodeWithANewDiskJoinsTheStoreOfItsFormerPeers(@TempDir Path data) {
    int port = FreePorts.pick(1).getFirst();
    List<String> seeds = List.of("127.0.0.1:" + port);
    var a = Cusinart.start(settings("a", port, data));
    try (var b = Cusinart.start(settings("b", 0, data).withSeeds(seeds));
        var c = Cusinart.start(settings("c", 0, data).withSeeds(seeds))) {
      await().atMost(TIMEOUT).until(() -> a.services().membership().now().others().size() == 2);
      List<RaftShards> shards = Stream.of(a, b, c).map(each -> open(each, TIMEOUT)).toList();
      assertThat(append(shards.getLast(), "x")).isEqualTo("x");
      a.close();

      try (var again = Cusinart.start(settings("a", port, data.resolve("new")))) {
        assertThat(append(open(again, TIMEOUT), "y")).isEqualTo("xy");
      }
    } finally {
      a.close();
    }
  }
}

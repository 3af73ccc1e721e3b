package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.core.settings.ClusterSettings;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that nodes find each other through their seeds, also if the first seed is dead or restarts.
 */
@Tag("cluster")
@Timeout(90)
@Tag("slow")
final class SeedNodesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static NodeSettings settings(String name, int port, List<String> seeds) {
    NodeSettings settings = NodeSettings.defaults().withName(name).withPort(port).withSeeds(seeds);
    var kernel = settings.kernel();
    return settings.withKernel(
        kernel.withCluster(new ClusterSettings(Duration.ofSeconds(1), true, 0)));
  }

  private static void awaitOneCluster(Cusinart... nodes) {
    await("all nodes in one cluster")
        .atMost(TIMEOUT)
        .until(() -> List.of(nodes).stream().allMatch(each -> countUp(each) == nodes.length));
  }

  private static long countUp(Cusinart node) {
    return node.nodes().nodes().stream().filter(each -> each.state() == NodeState.UP).count();
  }

  /** Fails if only the first seed may form a cluster. */
  @Test
  void clusterFormsWithoutTheFirstSeedWhichJoinsLater() throws Exception {
    List<Integer> ports = LoopbackPort.findFree(3);
    List<String> seeds = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    var second =
        CompletableFuture.supplyAsync(() -> Cusinart.start(settings("b", ports.get(1), seeds)));

    try (Cusinart third = Cusinart.start(settings("c", ports.get(2), seeds));
        Cusinart b = second.get();
        Cusinart first = Cusinart.start(settings("a", ports.get(0), seeds))) {
      awaitOneCluster(first, b, third);
    }
  }

  /** Fails with two separate clusters if members never contact their seeds again. */
  @Test
  void restartedNodeWithoutSeedsRejoinsItsCluster() throws Exception {
    int port = LoopbackPort.findFree();
    List<String> seeds = List.of("127.0.0.1:" + port);
    Cusinart one = Cusinart.start(settings("one", port, List.of()));
    try (Cusinart two = Cusinart.start(settings("two", 0, seeds))) {
      one.close();
      await("the first to be gone").atMost(TIMEOUT).until(() -> two.nodes().nodes().size() == 1);
      long stays = two.self().incarnation();

      try (Cusinart again = Cusinart.start(settings("one", port, List.of()))) {
        awaitOneCluster(again, two);
        assertThat(two.self().incarnation()).isEqualTo(stays);
        assertThat(again.nodes().get(new NodeId("two")).incarnation()).isEqualTo(stays);
      }
    }
  }
}

package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeState;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests two clusters of several workers, whose seeds lead to each other through relays. */
@Tag("cluster")
@Tag("long")
final class ClusterMergeTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @RegisterExtension
  final LogRecorder log = new LogRecorder("io.cusinart.core.joining.ClusterReunion");

  private final List<Cusinart> nodes = new ArrayList<>();

  @AfterEach
  void stopNodes() {
    nodes.reversed().forEach(Cusinart::close);
  }

  private void startCluster(int workers, int port, Relay other) throws IOException {
    other.refuse();
    var seeds = List.of("127.0.0.1:" + port, "127.0.0.1:" + other.address().getPort());
    for (int i = 0; i < workers; i++) {
      nodes.add(
          Cusinart.start(
              NodeSettings.defaults()
                  .withName("n" + nodes.size())
                  .withPort(i == 0 ? port : 0)
                  .withSeeds(seeds)));
    }
  }

  private static long countUp(Cusinart node) {
    return node.nodes().nodes().stream().filter(each -> each.state() == NodeState.UP).count();
  }

  private List<Long> incarnations() {
    return nodes.stream().map(each -> each.self().incarnation()).toList();
  }

  @Test
  void smallerClusterJoinsTheLargerOnlyOnceEachHasFoundASeedInTheOther() throws IOException {
    List<Integer> ports = LoopbackPort.findFree(2);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (var toLarger = Relay.to(new InetSocketAddress(loopback, ports.getFirst()));
        var toSmaller = Relay.to(new InetSocketAddress(loopback, ports.getLast()))) {
      startCluster(4, ports.getFirst(), toSmaller);
      startCluster(3, ports.getLast(), toLarger);
      List<Long> before = incarnations();

      toSmaller.accept();
      await().atMost(TIMEOUT).until(() -> log.lines().toString().contains("does not leave it"));
      assertThat(incarnations()).isEqualTo(before);

      toLarger.accept();
      await().atMost(TIMEOUT).until(() -> nodes.stream().allMatch(each -> countUp(each) == 7));
      assertThat(incarnations()).containsAll(before.subList(0, 4));
    }
  }
}

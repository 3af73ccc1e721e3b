package io.cusinart.core;

import static org.awaitility.Awaitility.await;

import io.cusinart.core.membership.seeds.AddressProbe;
import io.cusinart.core.membership.seeds.AddressProbe.Answer;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the probe of a running node on real sockets. */
@Tag("cluster")
@Tag("slow")
final class NetworkProbeTest {

  @Test
  void onlyAnIntroductionShowsThatANodeRuns() throws IOException {
    try (Cusinart node = Cusinart.start(NodeSettings.defaults());
        var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      AddressProbe probe = node.services().findService(AddressProbe.class).orElseThrow();
      MembershipView view = node.services().membership().now();
      var without = new MembershipView(view.self(), true, List.of(), 0);

      awaitAnswer(probe, node.self().address(), view, Answer.MEMBER);
      awaitAnswer(probe, node.self().address(), without, Answer.RUNNING);
      awaitAnswer(probe, "127.0.0.1:" + silent.getLocalPort(), view, Answer.UNREACHABLE);
      awaitAnswer(probe, "127.0.0.1:" + LoopbackPort.findFree(), view, Answer.CLOSED);
    }
  }

  /** Repeats the probe, whose reply may be late on a busy machine. */
  private static void awaitAnswer(
      AddressProbe probe, String address, MembershipView view, Answer expected) {
    await()
        .atMost(Duration.ofSeconds(40))
        .until(() -> probe.ask(address, view).toCompletableFuture().join(), expected::equals);
  }
}

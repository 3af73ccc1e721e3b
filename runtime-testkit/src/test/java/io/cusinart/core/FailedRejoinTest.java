package io.cusinart.core;

import static org.awaitility.Awaitility.await;

import io.cusinart.core.services.Membership;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.FreePorts;
import io.cusinart.process.network.Relay;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A removed node that finds its cluster, but is not admitted at its first attempt. */
@Tag("long")
final class FailedRejoinTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  @Test
  void servicesSeeTheNodeAsAMemberAfterItsSecondAttemptToRejoin() {
    int port = FreePorts.pick(1).getFirst();
    try (Relay actors = Relay.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        Cusinart first = Cusinart.start(behind(actors, port));
        Cusinart second =
            Cusinart.start(
                NodeSettings.defaults()
                    .withName("second")
                    .asClient()
                    .withSeeds(List.of(first.self().address())))) {
      Membership membership = second.services().membership();
      Set<PeerId> incarnations = ConcurrentHashMap.newKeySet();
      var _ = membership.onChange(view -> incarnations.add(view.self()));

      actors.refuse();
      second.running().down();
      await("the second attempt").atMost(TIMEOUT).until(() -> incarnations.size() >= 3);
      actors.accept();

      await("membership").atMost(TIMEOUT).until(() -> membership.now().joined());
    }
  }

  private static NodeSettings behind(Relay relay, int actorPort) {
    NodeSettings settings = NodeSettings.defaults().withName("first");
    var transport =
        settings
            .kernel()
            .transport()
            .withActorPort(actorPort)
            .withAdvertisedActorPort(relay.address().getPort());
    return settings.withKernel(settings.kernel().withTransport(transport));
  }
}

package io.cusinart.core;

import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.FreePorts;
import io.cusinart.process.network.Relay;
import io.cusinart.testkit.junit.ClusterExtension;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The {@link CallChecker} with two workers in this JVM, whose connections lead through relays. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class ActorCallsUnderResetsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void noCallIsLostRepeatedOrReorderedByResets() {
    Random random = new Random(Long.getLong(ClusterExtension.SEED, 1));
    int port = FreePorts.pick(1).getFirst();
    try (Cusinart caller = Cusinart.start(NodeSettings.defaults().withName("caller").withPort(0));
        Relay channels = relayTo(port);
        Cusinart _ = Cusinart.start(relayed(port, channels, caller));
        Cusinart client = Cusinart.connect(caller.self().address())) {
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() ->
              client.engine().nodes().stream().anyMatch(each -> each.id().value().equals("host")));
      var checker = new CallChecker(client.engine(), "host", List.of("caller", "host"), random);
      for (int step = 0; step < 8; step++) {
        var before = checker.progress();
        Awaitility.await().atMost(PATIENCE).until(() -> checker.hasAdvanced(before));
        channels.cut();
      }

      checker.verify(List.of());
    }
  }

  private static Relay relayTo(int port) {
    return Relay.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  private static NodeSettings relayed(int port, Relay relay, Cusinart seed) {
    NodeSettings settings =
        NodeSettings.defaults()
            .withName("host")
            .withPort(port)
            .withSeeds(List.of(seed.self().address()));
    var kernel = settings.kernel();
    return settings.withKernel(
        kernel.withTransport(kernel.transport().withAdvertisedPort(relay.address().getPort())));
  }
}

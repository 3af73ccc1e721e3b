package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.Stages;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A worker that is a member already, but has not created its services yet. */
@Tag("cluster")
@Timeout(180)
@Tag("slow")
final class StartingWorkerTest {

  private static final Duration SOON = Duration.ofSeconds(60);

  /** A client that is refused here would keep a connection through another worker. */
  @Test
  void thinClientReachesItWithoutARelay() {
    NodeSettings settings = NodeSettings.defaults().withName("starting");
    NodeSetup.Opened opened = NodeSetup.of(settings, Extensions.NONE, NodeHooks.NONE).open();
    try (var client = StreamManager.start(settings.kernel().transport(), "127.0.0.1")) {
      Incarnation member =
          opened.starter().startFirst(new Incarnation.StartTimeouts(SOON, SOON, SOON));
      try {
        NodeInfo worker = member.components().self();
        HostPort address = HostPort.of(worker.address());
        var _ = client.relayThrough(List.of(address));

        assertThat(Stages.join(client.probe(PeerId.of(worker), address)))
            .isEqualTo(StreamManager.Reachability.ACCEPTS);
      } finally {
        member.terminate();
        Stages.join(member.whenEnded());
      }
    } finally {
      opened.state().close();
    }
  }
}

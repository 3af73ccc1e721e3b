package io.cusinart.core.joining.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that learns from a real port whether the worker can connect to it. */
@Timeout(60)
final class ConnectBackCheckTest {

  private final NodeSettings defaults = NodeSettings.defaults();
  private final StreamManager streams =
      StreamManager.start(defaults.kernel().transport(), "127.0.0.1");
  private final OperatorService port = OperatorService.create(streams);
  private final NodeSettings client =
      defaults.withSeeds(List.of("127.0.0.1:" + streams.address().getPort()));

  @AfterEach
  void closePort() {
    streams.close();
  }

  private void introduceAt(String host) {
    var worker = new OperatorReply.Introduction("c", "ada", 1, host + ":1", true, true, null, true);
    port.setHandler(_ -> CompletableFuture.completedStage(worker));
  }

  @Test
  void aClientThatTheWorkerReachesMayJoin() {
    introduceAt("127.0.0.1");
    var _ = port.admin().register(ConnectBackService.NAME, new ConnectBackService(streams));

    assertThat(ClientSettings.findObstacle(client)).isEmpty();
    assertThat(ClientSettings.complete(client).cluster()).isEqualTo("c");
  }

  @Test
  void aClientThatTheWorkerCannotReachFailsWithItsAddress() {
    introduceAt("127.0.0.1");
    // A closed transport reaches nobody, like a worker beyond a firewall.
    var cutOff = StreamManager.clientOnly(defaults.kernel().transport(), Optional.empty());
    cutOff.close();
    var _ = port.admin().register(ConnectBackService.NAME, new ConnectBackService(cutOff));

    assertThatThrownBy(() -> ClientSettings.complete(client))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContainingAll("ada cannot connect to this machine at 127.0.0.1", "submit");
  }

  @Test
  void aWorkerWithoutTheServiceIsAnObstacleOnlyBehindAForwardedPort() {
    introduceAt("127.0.0.1");
    assertThat(ClientSettings.findObstacle(client)).isEmpty();

    // Only compared with the addresses of this machine; nothing is sent to it.
    introduceAt("198.51.100.7");
    assertThat(ClientSettings.findObstacle(client)).isPresent();
  }
}

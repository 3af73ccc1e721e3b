package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.console.ConsoleCommandHandler;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes the module {@code TCP} of a node that has an open connection to itself. */
@Tag("slow")
final class LiveTransportTest {

  private static final int UNKNOWN_MAGIC = 0x42;

  private final RejoinState node =
      NodeSetup.of(NodeSettings.defaults(), Extensions.NONE, NodeHooks.NONE).open().state();
  private final StreamManager streams = node.streams();
  private final ConsoleCommandHandler console =
      node.live().commandHandler(node.nodes(), () -> 0, new NodeClient(streams));

  /** A refused stream leaves its connection in the pool. */
  @BeforeEach
  void connect() {
    var opening =
        streams.negotiate(
            streams.address(), UNKNOWN_MAGIC, new byte[0], _ -> fail("the stream was accepted"));
    assertThatThrownBy(opening.toCompletableFuture()::join)
        .hasCauseInstanceOf(NegotiationFailure.class);
    assertThat(isConnected()).isTrue();
  }

  private boolean isConnected() {
    return streams.isConnectedTo(streams.address());
  }

  @AfterEach
  void close() {
    node.close();
  }

  private List<String> ask(String line) {
    return console.answer(line, "ada").lines();
  }

  @Test
  void changedLimitClosesNoConnection() {
    List<String> reply = ask("set TCP::MaxConnections 2000");

    await().during(Duration.ofSeconds(1)).until(this::isConnected);
    assertThat(streams.maxAccepted()).isEqualTo(2_000);
    assertThat(reply).containsExactly("TCP::MaxConnections is now 2000.");
  }

  @Test
  void restartForTheIdleTimeKeepsALimitThatWasSetDuringItsDelay() {
    assertThat(ask("set TCP::IdleTime 50s")).contains("Restarting StreamManager.");
    var _ = ask("set TCP::MaxConnections 2000");

    await().until(() -> !isConnected());
    assertThat(streams.maxAccepted()).isEqualTo(2_000);
    assertThat(streams.settings().pool().idleClose()).hasSeconds(50);
  }
}

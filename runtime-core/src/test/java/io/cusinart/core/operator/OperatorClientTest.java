package io.cusinart.core.operator;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Errors that a tool reports when no node, or another one, is at an address. */
@Timeout(30)
@Tag("slow")
final class OperatorClientTest {

  private static OperatorClient client(String hostPort) {
    return OperatorClient.of(hostPort, NodeSettings.defaults());
  }

  @Test
  void malformedAddressIsRejected() {
    assertThatThrownBy(() -> client("here"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("an address is HOST:PORT with a port of 1 to 65535 but this is [here]");
  }

  @Test
  void unknownHostIsRejected() {
    assertThatThrownBy(() -> client("no-such-host.invalid:7"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage("the host of [no-such-host.invalid:7] is unknown; check the name");
  }

  /** Fails if a refused connection is handled like a node that does not reply, which takes 5 s. */
  @Test
  void refusedConnectionIsReportedAtOnce() throws IOException {
    int port;
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    try (OperatorClient client = client("127.0.0.1:" + port)) {
      assertThatThrownBy(client::status)
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageStartingWith("no node answers at 127.0.0.1:" + port)
          .hasMessageContaining("refused");
    }
  }

  /** Fails if the wait for a silent peer has no limit. */
  @Test
  void peerThatNeverRepliesLeadsToATimeout() throws IOException {
    try (var silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        OperatorClient client = client("127.0.0.1:" + silent.getLocalPort())) {
      assertThatThrownBy(client::status)
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("it does not answer");
    }
  }

  /** Fails if a request that was sent is reported as not carried out. */
  @Test
  void drainRequestWithoutReplyIsIndeterminate() {
    NodeSettings settings = NodeSettings.defaults();
    StreamManager streams =
        StreamManager.start(settings.kernel().transport(), "127.0.0.1", 0, Optional.empty());
    try (OperatorClient client = client("127.0.0.1:" + streams.address().getPort())) {
      OperatorService.create(streams).setHandler(_ -> new CompletableFuture<>());

      assertThatThrownBy(() -> client.drain(false, false, "ada"))
          .isInstanceOf(RuntimeFailure.Indeterminate.class)
          .hasMessageContaining("it may be draining");
    } finally {
      streams.close();
    }
  }
}

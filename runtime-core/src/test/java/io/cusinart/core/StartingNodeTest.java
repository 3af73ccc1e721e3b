package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests that reach a node just after it has opened its port. */
@Tag("cluster")
@Timeout(120)
final class StartingNodeTest {

  /** Runs an action while the node creates its diagnostics, which register this gauge. */
  private record PausingMetrics(Runnable action) implements Metrics {
    @Override
    public Counter counter(String name, String help, String... labels) {
      return _ -> {};
    }

    @Override
    public Timer timer(String name, String help, String... labels) {
      return _ -> {};
    }

    @Override
    public Registration gauge(String name, String help, DoubleSupplier value, String... labels) {
      if (name.equals("cusinart_ready")) {
        action.run();
      }
      return () -> {};
    }
  }

  private static CompletableFuture<OperatorReply> ask(
      StreamManager streams, int port, OperatorRequest request) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    return new NodeClient(streams)
        .ask(address, Optional.empty(), request, Duration.ofMinutes(1))
        .toCompletableFuture();
  }

  @Test
  void statusAndEventsAreAnsweredWhileOtherRequestsAreRefusedAtOnce() throws IOException {
    int port = LoopbackPort.findFree();
    NodeSettings settings = NodeSettings.defaults().withPort(port);
    var replies = new ArrayList<CompletableFuture<OperatorReply>>();
    try (var streams = StreamManager.clientOnly(settings.kernel().transport(), Optional.empty())) {
      var metrics =
          new PausingMetrics(() -> {
            replies.add(ask(streams, port, new OperatorRequest.GetStatus()));
            replies.add(ask(streams, port, new OperatorRequest.GetEvents(0, 0)));
            replies.add(ask(streams, port, new OperatorRequest.Introduce()));
            var _ = replies.getLast().join();
          });

      try (var _ = Cusinart.start(settings, Extensions.NONE, NodeHooks.NONE.withMetrics(metrics))) {
        assertThat(replies.stream().map(CompletableFuture::join))
            .hasExactlyElementsOfTypes(
                OperatorReply.Status.class,
                OperatorReply.Events.class,
                OperatorReply.Refused.class);
      }
    }
  }
}

package io.cusinart.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.testkit.services.SimulatedCluster;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A port on a node without a certificate. The tests of the services cover TLS. */
@Timeout(60)
final class HttpEndpointTest {

  private final KernelServices node = new SimulatedCluster(1, 1).node(1).services();

  /** Starts a server that replies with the length of the body, which may have 10 bytes. */
  private HttpEndpoint start(String host, int port) {
    return HttpEndpoint.start(
        node,
        "cusinart.test",
        host,
        port,
        HttpEndpoint.Clients.CERTIFICATE,
        vertx -> {
          var bodies = new RequestBodies(vertx, 10);
          return request ->
              bodies
                  .read(request)
                  .map(body -> "" + body.length)
                  .otherwise(failed -> "" + ((RequestBodies.Refused) failed).status())
                  .onSuccess(request.response()::end);
        });
  }

  @Test
  void bodyIsReadUpToItsLimitAndTheConnectionStaysUsable()
      throws IOException, InterruptedException {
    try (var endpoint = start("127.0.0.1", 0);
        var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var replies = new ArrayList<String>();
      for (int bytes : List.of(10, 11, 1_000_000, 0)) {
        var request =
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.address().getPort()))
                .expectContinue(bytes == 11)
                .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[bytes]));
        replies.add(client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
      }

      assertThat(replies).containsExactly("10", "413", "413", "0");
    }
  }

  @Test
  void connectionUsesTheAllocatorThatPoolsLargeBuffers() throws IOException, InterruptedException {
    try (var endpoint =
            HttpEndpoint.start(
                node,
                "cusinart.test",
                "127.0.0.1",
                0,
                HttpEndpoint.Clients.CERTIFICATE,
                _ ->
                    request -> {
                      var allocator = ((ConnectionBase) request.connection()).channel().alloc();
                      request.response().end(allocator.getClass().getSimpleName());
                    });
        var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.address().getPort()));

      assertThat(client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body())
          .isEqualTo("PooledByteBufAllocator");
    }
  }

  @Test
  void portThatIsInUseOrPublicIsRefused() {
    try (var endpoint = start("127.0.0.1", 0)) {
      assertThatThrownBy(() -> start("127.0.0.1", endpoint.address().getPort()))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("cusinart.test.port");
    }
    assertThatThrownBy(() -> start("0.0.0.0", 0)).hasMessageContaining("--tls");
  }
}

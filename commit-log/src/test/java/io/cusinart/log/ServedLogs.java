package io.cusinart.log;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** A real node with the service, and a client of its HTTP port. Thread-safe. */
final class ServedLogs implements AutoCloseable {

  final Cusinart node;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Starts the node, and waits until all shards answer. */
  ServedLogs(NodeSettings settings) {
    Config config =
        ConfigFactory.parseMap(Map.of("cusinart.log-service.port", 0))
            .withFallback(ConfigFactory.load());
    this.node =
        Cusinart.start(
            settings.withPort(0),
            Extensions.NONE.withPlugins(
                PluginOptions.DEFAULT.withConfig(config).withServices(List.of("log"))));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> call("GET", "/logs", "").startsWith("200"));
  }

  /** Returns the status, the body and the warning, if there is one. */
  String call(String method, String path, String body) {
    int port = requireNonNull(node.serviceAddresses().get("log")).getPort();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> reply =
        http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    String warning = reply.headers().firstValue("Warning").orElse("");
    return "%s %s %s".formatted(reply.statusCode(), reply.body().strip(), warning).strip();
  }

  @Override
  public void close() {
    http.close();
    node.close();
  }
}

package io.cusinart.healing.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.testkit.certificates.NodeCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/**
 * The {@code scale} subresource of the StatefulSet {@code shop/node}, served over TLS on the
 * loopback.
 */
final class MockApiServer implements AutoCloseable {

  private static final String PATH = "/apis/apps/v1/namespaces/shop/statefulsets/node/scale";

  final AtomicInteger replicas = new AtomicInteger();
  final AtomicInteger pods = new AtomicInteger();
  final AtomicInteger version = new AtomicInteger(1);
  volatile String token = "first";
  volatile boolean mayUpdate = true;

  /** The pods that are not pending; empty if the service account may not list pods. */
  volatile Optional<List<String>> started = Optional.empty();

  volatile Runnable beforeUpdate = () -> {};
  volatile UnaryOperator<String> editReply = UnaryOperator.identity();

  private final HttpsServer server;
  private final Path credentials;

  MockApiServer(Path directory, int nodes) throws IOException, GeneralSecurityException {
    replicas.set(nodes);
    pods.set(nodes);
    this.credentials = Files.createDirectories(directory);
    new NodeCertificates(directory).issue("api", "127.0.0.1");
    Files.copy(directory.resolve("api/authority.pem"), directory.resolve("ca.crt"));
    Files.writeString(directory.resolve("token"), token);
    Files.writeString(directory.resolve("namespace"), "shop\r\n");
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        new KeyManager[] {
          TlsIdentity.load(directory.resolve("api"), InstantSource.system()).keys()
        },
        null,
        null);
    this.server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext(PATH, this::handle);
    server.createContext("/api/v1/namespaces/shop/pods", this::listPods);
    server.start();
  }

  KubernetesSettings settings(String statefulSet) {
    return new KubernetesSettings(
        statefulSet, URI.create("https://127.0.0.1:" + server.getAddress().getPort()), credentials);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      int status = statusOf(exchange);
      byte[] body =
          editReply
              .apply(status == 200 ? scale() : "{\"kind\":\"Status\"}")
              .getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private void listPods(HttpExchange exchange) throws IOException {
    try (exchange) {
      Map<String, Object> reply =
          started.map(MockApiServer::tableOf).orElse(Map.of("kind", "Status"));
      byte[] body = new ObjectMapper().writeValueAsBytes(reply);
      exchange.sendResponseHeaders(started.isPresent() ? 200 : 403, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static Map<String, Object> tableOf(List<String> pods) {
    return Map.of(
        "kind", "Table", "rows", pods.stream().map(pod -> Map.of("cells", List.of(pod))).toList());
  }

  private int statusOf(HttpExchange exchange) throws IOException {
    JsonNode body = new ObjectMapper().readTree(exchange.getRequestBody());
    if (!("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      return 401;
    }
    if (!exchange.getRequestMethod().equals("PUT")) {
      return 200;
    }
    return mayUpdate ? update(body) : 403;
  }

  /** Like the real server, takes an update without a version as unconditional. */
  private int update(JsonNode scale) {
    beforeUpdate.run();
    if (scale.at("/metadata/resourceVersion").asInt(version.get()) != version.get()) {
      return 409;
    }
    replicas.set(scale.at("/spec/replicas").asInt());
    version.incrementAndGet();
    return 200;
  }

  private String scale() {
    return """
    {"kind": "Scale", "apiVersion": "autoscaling/v1",
     "metadata": {"name": "node", "namespace": "shop", "resourceVersion": "%s"},
     "spec": {"replicas": %s}, "status": {"replicas": %s, "selector": "app=node"}}
    """
        .formatted(version, replicas, pods);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}

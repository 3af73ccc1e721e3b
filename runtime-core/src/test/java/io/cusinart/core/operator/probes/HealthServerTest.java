package io.cusinart.core.operator.probes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.HttpSettings;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class HealthServerTest {

  private static final HttpSettings FREE = new HttpSettings(true, "127.0.0.1", 0);
  private static final HealthIssue WARNING = HealthIssue.warns("clock", "late");
  private static final HealthIssue BLOCKING = HealthIssue.blocks("disk", "full");

  private List<HealthIssue> reasons = List.of();
  private final HttpClient client = HttpClient.newHttpClient();
  private HealthServer server = HealthServer.start(FREE, AllowedAccounts.own(), () -> reasons);

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private HttpResponse<String> send(String method, String path)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
    return client.send(
        HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void assertResponse(String method, String path, int status, String body)
      throws Exception {
    HttpResponse<String> response = send(method, path);
    assertThat(response.statusCode()).as(method + path).isEqualTo(status);
    assertThat(response.body()).as(method + path).isEqualTo(body);
  }

  /** Turns red when a blocking issue does not count, or a warning does. */
  @Test
  void readyFailsOnlyWithABlockingIssue() throws Exception {
    assertResponse("GET", "/ready", 200, "ready\n");
    reasons = List.of(WARNING);
    assertResponse("GET", "/ready", 200, "ready\nwarning clock: late\n");
    reasons = List.of(BLOCKING, WARNING);
    assertResponse("GET", "/ready?verbose", 503, "disk: full\nwarning clock: late\n");
    assertResponse("GET", "/live", 200, "live\n");
  }

  @Test
  void headReturnsTheHeadersOfGetWithoutABody() throws Exception {
    HttpResponse<String> response = send("HEAD", "/ready");

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEmpty();
    assertThat(response.headers().firstValue("content-length")).contains("6");
    assertThat(response.headers().firstValue("cache-control")).contains("no-store");
  }

  @Test
  void unknownPathsAndMethodsAreRejected() throws Exception {
    assertResponse("GET", "/", 404, "not found; use /live, /ready or /metrics\n");
    assertResponse("GET", "/live/x", 404, "not found; use /live, /ready or /metrics\n");
    assertResponse("POST", "/ready", 405, "use GET\n");
    assertThat(send("DELETE", "/live").headers().firstValue("allow")).contains("GET, HEAD");
  }

  private Socket connect() throws IOException {
    var socket = new Socket();
    socket.connect(server.address(), 5_000);
    socket.setSoTimeout(20_000);
    return socket;
  }

  private static String send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
  }

  @Test
  void malformedAndOversizedRequestsAreRejected() throws IOException {
    try (Socket socket = connect()) {
      assertThat(send(socket, "nonsense\r\n\r\n")).startsWith("HTTP/1.1 400");
    }
    try (Socket socket = connect()) {
      assertThat(send(socket, "GET /" + "x".repeat(2_000) + " HTTP/1.1\r\n\r\n"))
          .startsWith("HTTP/1.1 400");
    }
    try (Socket socket = connect()) {
      assertThat(send(socket, "GET /live HTTP/1.1\r\nA: " + "x".repeat(9_000) + "\r\n\r\n"))
          .startsWith("HTTP/1.1 400");
    }
  }

  /** Turns red (the read times out) without the timeout: a silent client is never disconnected. */
  @Test
  void slowProbeClientsAreDisconnected() throws IOException {
    server.close();
    server = HealthServer.start(FREE, AllowedAccounts.own(), () -> reasons, Duration.ofSeconds(1));
    try (Socket silent = connect();
        Socket slow = connect()) {
      assertThat(send(slow, "GET /rea")).isEmpty();
      assertThat(silent.getInputStream().read()).isEqualTo(-1);
    }
  }

  /**
   * Turns red (the probe waits for 5 s, or forever) without a limit of connections, or when the
   * oldest is not closed.
   */
  @Test
  void silentClientsDoNotBlockProbes() throws Exception {
    var silent = new ArrayList<Socket>();
    try {
      for (int i = 0; i < HealthServer.MAX_CONNECTIONS + 10; i++) {
        silent.add(connect());
      }
      assertResponse("GET", "/ready", 200, "ready\n");
      assertThat(silent.getFirst().getInputStream().read()).isEqualTo(-1);
      silent.getLast().setSoTimeout(1);
      assertThatThrownBy(() -> silent.getLast().getInputStream().read())
          .isInstanceOf(java.net.SocketTimeoutException.class);
    } finally {
      for (Socket each : silent) {
        each.close();
      }
    }
  }

  @Test
  void occupiedProbePortIsReportedInOneLine() {
    HttpSettings taken = FREE.at(server.address().getPort());

    assertThatThrownBy(() -> HealthServer.start(taken, AllowedAccounts.own(), () -> reasons))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll(
            "cannot listen on 127.0.0.1:" + taken.port(),
            "cusinart.health.http.port",
            "--http-port")
        .satisfies(refusal -> assertThat(refusal.getMessage()).hasLineCount(1));
  }

  @Test
  void metricsKeepTheirNamesAndLabelValuesAreEscaped() throws Exception {
    server.metrics().counter("orders_total", "Orders", "shop", "a\"ü\n").add(2);
    server.metrics().counter("orders_total", "Orders", "shop", "a\"ü\n").increment();
    server.metrics().timer("order_seconds", "Time").recordNanos(2_000_000);

    HttpResponse<String> response = send("GET", "/metrics");

    assertThat(response.headers().firstValue("content-type"))
        .contains("text/plain; version=0.0.4; charset=utf-8");
    assertThat(response.body().lines())
        .contains(
            "orders_total{shop=\"a\\\"ü\\n\"} 3.0",
            "order_seconds_bucket{le=\"0.001\"} 0",
            "order_seconds_bucket{le=\"0.003\"} 1")
        .anyMatch(line -> line.startsWith("jvm_memory_used_bytes"));
    assertThat(response.body().lines().map(line -> line.split(" ", 2)[0]))
        .contains(
            "process_cpu_seconds_total",
            "process_cpu_time_ns_total",
            "system_cpus",
            "system_cpu_count");
  }

  @Test
  void closingAReplacedGaugeKeepsItsSuccessor() throws Exception {
    var first = server.metrics().gauge("stock", "Stock", () -> 1);
    var second = server.metrics().gauge("stock", "Stock", () -> 2);

    first.close();
    assertThat(send("GET", "/metrics").body()).contains("\nstock 2.0\n");
    second.close();
    assertThat(send("GET", "/metrics").body()).doesNotContain("stock");
  }

  @Test
  void probesAreAnsweredWhileAGaugeBlocksAScrape() throws Exception {
    var entered = new CompletableFuture<Boolean>();
    var value = new CompletableFuture<Double>();
    var _ =
        server
            .metrics()
            .gauge(
                "slow",
                "Slow",
                () -> {
                  entered.complete(true);
                  return value.join();
                });
    try (var scraper = new Socket(server.address().getAddress(), server.address().getPort())) {
      scraper
          .getOutputStream()
          .write("GET /metrics HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      scraper.shutdownOutput();
      entered.get();

      assertResponse("GET", "/live", 200, "live\n");
      value.complete(7.0);
      assertThat(scraper.getInputStream()).asString(StandardCharsets.UTF_8).contains("slow 7.0");
    }
  }
}

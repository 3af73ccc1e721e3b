package io.cusinart.cli.ports;

import static io.cusinart.cli.ports.Misbehaviour.OBJECT;
import static io.cusinart.cli.ports.Misbehaviour.PAGE;
import static io.cusinart.cli.ports.Misbehaviour.get;
import static io.cusinart.cli.ports.RawClient.DATA;
import static io.cusinart.cli.ports.RawClient.END_STREAM;
import static io.cusinart.cli.ports.RawClient.GOAWAY;
import static io.cusinart.cli.ports.RawClient.RST_STREAM;
import static io.cusinart.cli.ports.RawClient.message;
import static io.cusinart.cli.ports.SmallNode.Port.CHAT;
import static io.cusinart.cli.ports.SmallNode.Port.DASHBOARD;
import static io.cusinart.cli.ports.SmallNode.Port.FILES;
import static io.cusinart.cli.ports.SmallNode.Port.KVS;
import static io.cusinart.cli.ports.SmallNode.Port.LOG;
import static io.cusinart.cli.ports.SmallNode.Port.PROBES;
import static io.cusinart.cli.ports.SmallNode.signed;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.ports.SmallNode.Port;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Slow, silent and stalled clients on every port of one node with a heap of 128 MiB. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class StalledClientsIT {

  private static final int MIB = 1 << 20;
  private static final String APPEND = "{\"record\":{\"value\":\"YQ==\"}}";

  private final List<RawClient> clients = new ArrayList<>();
  private final SmallNode node;
  private int users;
  private int checkedLines;

  StalledClientsIT(@TempDir Path directory) {
    node = new SmallNode(directory);
  }

  private ConditionFactory await(String what) {
    return Awaitility.await(what)
        .atMost(SmallNode.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .failFast("the node has exited", () -> !node.process().alive());
  }

  @BeforeAll
  void storeLargeValues() throws IOException {
    await("the services")
        .ignoreExceptions()
        .untilAsserted(() -> {
          assertThat(status(FILES, "PUT", signed("PUT", "/bucket"), "")).isIn(200, 409);
          assertThat(status(LOG, "PUT", "/logs/short", "")).isEqualTo(200);
          assertServesShortRequests();
        });
    String value = Base64.getEncoder().encodeToString(new byte[MIB]);
    assertThat(status(LOG, "POST", "/records", APPEND.replace("YQ==", value))).isEqualTo(200);
    assertThat(status(FILES, "PUT", signed("PUT", OBJECT), "x".repeat(6 * MIB))).isEqualTo(200);
    String set = "*3\r\n$3\r\nSET\r\n$5\r\nlarge\r\n$%s\r\n%s\r\n".formatted(MIB, "x".repeat(MIB));
    assertThat(connect(KVS).send(set).readLine()).isEqualTo("+OK");
  }

  @AfterEach
  void disconnect() throws IOException {
    for (RawClient each : clients) {
      each.close();
    }
    clients.clear();
    List<String> lines = node.process().lines();
    List<String> added = lines.subList(checkedLines, lines.size());
    checkedLines = lines.size();
    assertThat(added).noneMatch(line -> line.matches(".*(OutOf\\w*Memory|Unhandled|Exception).*"));
  }

  @AfterAll
  void stopNode() {
    node.close();
  }

  private RawClient connect(Port port) throws IOException {
    clients.add(new RawClient(node.port(port)));
    return clients.getLast();
  }

  /** Returns the status of a request on a new connection. */
  private int status(Port port, String method, String target, String body) throws IOException {
    try (var client = new RawClient(node.port(port))) {
      client.send(
          "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %s\r\n\r\n%s"
              .formatted(method, target, body.length(), body));
      return Integer.parseInt(client.readLine().substring(9, 12));
    }
  }

  private RawClient logIn() throws IOException {
    String name = "user" + users++;
    RawClient user = connect(CHAT).send(name + "\n");
    user.readUntil(name + " has connected");
    return user;
  }

  private void assertServesShortRequests() throws IOException {
    assertThat(status(LOG, "POST", "/logs/short/records", APPEND)).isEqualTo(200);
    assertThat(status(LOG, "GET", "/logs/short/records/0", "")).isEqualTo(200);
    assertThat(status(FILES, "PUT", signed("PUT", "/bucket/short"), "x")).isEqualTo(200);
    assertThat(status(FILES, "GET", signed("GET", "/bucket/short"), "")).isEqualTo(200);
    assertThat(status(FILES, "DELETE", signed("DELETE", "/bucket/short"), "")).isEqualTo(204);
    assertThat(status(DASHBOARD, "GET", "/", "")).isEqualTo(200);
    assertThat(status(PROBES, "GET", "/live", "")).isEqualTo(200);
    assertThat(connect(KVS).send("SET short x\r\n").readLine()).isEqualTo("+OK");
    assertThat(logIn().send("hello\n").readUntil("hello")).endsWith("hello");
  }

  private void stall(Misbehaviour how, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      RawClient client = connect(how.port());
      try {
        how.action().run(client);
      } catch (SocketException | EOFException _) {
        // The node may disconnect this client.
      }
    }
  }

  static Stream<Misbehaviour> readers() {
    return Misbehaviour.readers().stream();
  }

  static Stream<Misbehaviour> senders() {
    return Misbehaviour.senders().stream();
  }

  @ParameterizedTest
  @MethodSource("readers")
  void clientsThatDoNotReadStopNobodyElse(Misbehaviour how) throws IOException {
    stall(how, how.clients());

    assertServesShortRequests();
  }

  @ParameterizedTest
  @MethodSource("senders")
  void clientsThatStopWithinARequestStopNobodyElse(Misbehaviour how) throws IOException {
    stall(how, how.clients());

    assertServesShortRequests();
  }

  @Test
  void chatUsersThatDoNotReadStopNobodyElse() throws IOException {
    for (int i = 0; i < 20; i++) {
      logIn();
    }
    RawClient writer = logIn();
    for (int i = 0; i < 60; i++) {
      writer.send(("x".repeat(4_000) + "\n").repeat(20) + "end\n").readUntil(": end");
    }

    assertServesShortRequests();
  }

  @Test
  void silentAndStalledConnectionsAreClosedButQuietSessionsAndLongPollsAreNot() throws IOException {
    assertThat(status(LOG, "PUT", "/logs/quiet", "")).isEqualTo(200);
    RawClient poll = connect(LOG).send(get("/logs/quiet/records?from=0&wait=60000"));
    RawClient pooled = connect(KVS);
    RawClient user = logIn();
    RawClient producer = connect(LOG).startHttp2();
    int stream = producer.call("ProduceStream");
    int first = clients.size();
    for (Port each : List.of(LOG, FILES, CHAT, DASHBOARD, PROBES)) {
      connect(each);
    }
    connect(FILES).send(get("/"));
    connect(LOG).startHttp2();
    connect(LOG).startHttp2().open("GET", PAGE, END_STREAM);
    connect(LOG).send(get(PAGE).repeat(8));
    connect(FILES).send(get(signed("GET", OBJECT)).repeat(2));
    connect(FILES).upgrade(signed("GET", OBJECT));
    connect(KVS).send("GET large\r\n".repeat(10) + "GET");
    RawClient consumer = connect(LOG).startHttp2();
    consumer.frame(DATA, END_STREAM, consumer.call("ConsumeStream"), message(0));
    for (Misbehaviour each : Misbehaviour.senders()) {
      stall(each, 1);
    }

    List<String> doomed = clients.stream().skip(first).map(RawClient::ports).toList();
    await("the node closes the connections")
        .until(() -> Collections.disjoint(node.connections(), doomed));

    assertThat(pooled.send("PING\r\n").readLine()).isEqualTo("+PONG");
    assertThat(user.send("still here\n").readUntil("still here")).endsWith("still here");
    assertThat(status(LOG, "POST", "/logs/quiet/records", APPEND)).isEqualTo(200);
    assertThat(poll.readLine()).contains("200");
    producer.frame(DATA, 0, stream, produce());
    assertThat(producer.read(DATA, RST_STREAM, GOAWAY).type()).isEqualTo(DATA);
  }

  /** Returns the message {@code record {} log: "short"}. */
  private static byte[] produce() {
    return message(9, "\n\0\u0012\u0005short".getBytes(ISO_8859_1));
  }

  @Test
  void largeRepliesGetThroughBesideStalledReaders() throws IOException {
    for (Misbehaviour each : Misbehaviour.readers()) {
      disconnect();
      stall(each, each.clients());
      await("large replies beside " + each)
          .untilAsserted(() -> {
            assertThat(status(LOG, "GET", PAGE, "")).isEqualTo(200);
            assertThat(status(FILES, "GET", signed("GET", OBJECT), "")).isEqualTo(200);
            assertThat(connect(KVS).send("GET large\r\n").readLine()).isEqualTo("$" + MIB);
          });
    }
  }

  private CompletableFuture<HttpResponse<Void>> send(
      HttpClient client, String method, String path, BodyPublisher body) {
    var request =
        HttpRequest.newBuilder(node.uri(FILES, signed(method, path))).method(method, body);
    return client.sendAsync(request.build(), BodyHandlers.discarding());
  }

  @Test
  void uploadThatAsksForAnUpgradeIsReadWithBackPressure() {
    try (var client = HttpClient.newHttpClient()) {
      var body = BodyPublishers.ofByteArrays(Collections.nCopies(40, new byte[MIB]));
      HttpResponse<Void> reply = send(client, "PUT", "/bucket/upgraded", body).join();

      assertThat(reply.statusCode()).isEqualTo(200);
      assertThat(reply.version()).isEqualTo(Version.HTTP_1_1);
    }
  }

  @Test
  void moreUploadsThanThreadsSucceedOnOneHttp2Connection() {
    try (var client = HttpClient.newHttpClient()) {
      assertThat(send(client, "GET", "/", BodyPublishers.noBody()).join().version())
          .isEqualTo(Version.HTTP_2);
      var body = BodyPublishers.ofByteArray(new byte[MIB + 1]);
      var replies =
          IntStream.range(0, 100).mapToObj(i -> send(client, "PUT", "/bucket/" + i, body)).toList();

      assertThat(replies).map(each -> each.join().statusCode()).containsOnly(200);
    }
  }

  @Test
  void clientMayCancelManyCalls() throws IOException {
    RawClient client = connect(LOG).startHttp2();
    for (int i = 0; i < 500; i++) {
      client.frame(RST_STREAM, 0, client.call("ConsumeStream"), new byte[] {0, 0, 0, 8});
    }

    client.frame(DATA, END_STREAM, client.call("Produce"), produce());

    assertThat(client.read(DATA, GOAWAY).type()).isEqualTo(DATA);
  }

  @Test
  void produceWithASecondMessageIsRefused() throws IOException {
    RawClient client = connect(LOG).startHttp2();
    int stream = client.call("Produce");

    client.frame(DATA, 0, stream, produce()).frame(DATA, END_STREAM, stream, produce());

    assertThat(client.readHeaders()).containsEntry("grpc-status", "3");
  }

  @Test
  @Order(Integer.MAX_VALUE) // Stops the node.
  void serversOwnUnavailableHasATrailer() throws IOException {
    RawClient client = connect(LOG).startHttp2();
    client.call("ProduceStream");
    assertThat(client.readHeaders()).containsEntry(":status", "200");

    node.process().terminate();

    assertThat(client.readHeaders())
        .containsEntry("grpc-status", "14")
        .containsEntry("cusinart-appended", "none");
  }

  @ParameterizedTest
  @CsvSource({
    "site.example:8080, 421",
    "a_b.site.example, 421",
    "localhost.site.example, 421",
    "log.example, 200",
    "LOCALHOST.:80, 200",
    "log, 200",
    "10.1.2.3, 200",
    "[::1]:8080, 200"
  })
  void logAnswersOnlyUnderNamesThatNoWebSiteControls(String host, String status)
      throws IOException {
    RawClient client = connect(LOG).send("GET /logs HTTP/1.1\r\nHost: " + host + "\r\n\r\n");

    assertThat(client.readLine()).contains(status);
  }
}

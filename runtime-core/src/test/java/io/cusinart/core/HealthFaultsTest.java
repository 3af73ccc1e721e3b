package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.events.Event;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TestAuthority.Order;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into running nodes. {@code /ready} must report each with its reason within 10 s.
 * Each test turned red (200 for 10 s) when its check found nothing.
 */
@Tag("cluster")
@Timeout(120)
@Tag("slow")
final class HealthFaultsTest {

  private static final Duration SOON = Duration.ofSeconds(10);

  @TempDir private Path directory;
  private final HttpClient client = HttpClient.newHttpClient();
  private @Nullable Cusinart node;

  @AfterEach
  void stop() {
    client.close();
    if (node != null) {
      node.close();
    }
  }

  private void start(NodeSettings settings) {
    node = Cusinart.start(settings.withHttpPort(0));
  }

  private Cusinart node() {
    return Objects.requireNonNull(node);
  }

  private static NodeSettings in(Path data) {
    return NodeSettings.defaults().withName("a").withData(data.toString());
  }

  private HttpResponse<String> get(String path) {
    InetSocketAddress at = node().probes().orElseThrow();
    try {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + at.getPort() + path))
              .timeout(Duration.ofSeconds(2))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(path + " is not answered in time", failed);
    }
  }

  private void awaitReady() {
    await("ready").atMost(SOON).until(() -> get("/ready").statusCode() == 200);
  }

  private void awaitReason(String start) {
    await("not ready: " + start)
        .atMost(SOON)
        .untilAsserted(() -> {
          HttpResponse<String> answer = get("/ready");
          assertThat(answer.statusCode()).isEqualTo(503);
          assertThat(answer.body().lines()).anyMatch(line -> line.startsWith(start));
        });
    assertThat(get("/live").statusCode()).isEqualTo(200);
  }

  private static boolean succeeds(String... command) throws Exception {
    Process process = new ProcessBuilder(command).inheritIO().start();
    assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
    return process.exitValue() == 0;
  }

  /** Repeats a command, because a mount is busy while the node's health check writes to it. */
  private static void run(String... command) {
    await().atMost(Duration.ofMinutes(1)).until(() -> succeeds(command));
  }

  @Test
  void readyReportsARemovedDataDirectory() throws IOException {
    Path data = directory.resolve("data");
    start(in(data));
    awaitReady();
    Path away = directory.resolve("away");
    Files.move(data, away);

    awaitReason("data: %s cannot be written: %s".formatted(data, data));
    Files.move(away, data);
    awaitReady();
  }

  /** Uses a separate file system that is first read-only and then full. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void readyReportsAReadOnlyOrFullDisk() throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    assumeTrue(
        succeeds("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", disk.toString()),
        "this user may not mount a file system");
    try {
      start(in(disk.resolve("data")));
      awaitReady();
      run("mount", "--bind", disk.toString(), disk.toString());
      run("mount", "-o", "remount,bind,ro", disk.toString());
      awaitReason("data: %s cannot be written".formatted(disk.resolve("data")));
      run("umount", disk.toString());
      awaitReady();

      Path large = Files.write(disk.resolve("large"), new byte[2_010_000]);
      awaitReason("disk: the file system of");
      Files.delete(large);
      awaitReady();
      node().close();
    } finally {
      run("umount", "-l", disk.toString());
    }
  }

  @Test
  void readyReportsACertificateThatExpiresInThreeDays() {
    TestAuthority authority = TestAuthority.create("ours");
    Order order = Order.of("a");
    authority.write(
        directory.resolve("a"),
        authority.issue(
            new Order(
                order.subject(),
                order.hosts(),
                order.from(),
                Instant.now().plus(Duration.ofDays(3)))));
    start(NodeSettings.defaults().withName("a").withTls(directory.toString()));

    awaitReason("certificate: the certificate expires at ");
    authority.node(directory, "a");
    awaitReady();
  }

  /** A listener of the program blocks an actor, so that its messages wait. */
  @Test
  void readyReportsActorsThatDoNotProcessTheirMessages() throws Exception {
    start(NodeSettings.defaults().withName("a"));
    awaitReady();
    var gate = new CountDownLatch(1);
    NodeDirectory.Listening listening =
        node()
            .nodes()
            .onChange(nodes -> {
              if (nodes.size() > 1) {
                awaitUninterruptibly(gate);
              }
            });
    CompletableFuture<Cusinart> other =
        CompletableFuture.supplyAsync(() ->
            Cusinart.start(
                NodeSettings.defaults().withName("b").withSeeds(List.of(node().self().address()))));
    try {
      await("not ready: actors")
          .atMost(Duration.ofSeconds(30))
          .until(() -> get("/ready").body().startsWith("actors: the actors do not process"));
    } finally {
      gate.countDown();
      listening.close();
      other.get(60, TimeUnit.SECONDS).close();
    }
    awaitReady();
  }

  private static void awaitUninterruptibly(CountDownLatch gate) {
    try {
      boolean _ = gate.await(60, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void readyReportsADrainingNode() throws Exception {
    start(NodeSettings.defaults().withName("a"));
    awaitReady();
    TaskGate gate = TaskGate.create();
    TaskHandle<Integer> held = node().engine().submit(gate.heldTask(), 1, Options.DEFAULT);
    gate.awaitStarted(1);
    CompletableFuture<Void> closing = CompletableFuture.runAsync(node()::close);
    awaitReason("member: the node drains");
    gate.open();

    assertThat(held.join()).isEqualTo(1);
    closing.get(30, TimeUnit.SECONDS);
  }

  /**
   * Probes and events outlast an incarnation: the node stays live, is not ready, and becomes ready
   * again.
   */
  @Test
  void removedNodeIsNotReadyUntilItHasRejoined() {
    try (Cusinart other = Cusinart.start(NodeSettings.defaults().withName("b"))) {
      start(NodeSettings.defaults().withName("a").withSeeds(List.of(other.self().address())));
      awaitReady();
      await("b to see a up").atMost(SOON).until(() -> other.nodes().available().size() == 2);
      var reported = new CompletableFuture<Boolean>();
      var _ = node().running().onIncarnation(delayingRejoinUntil(reported));
      node().running().down();
      try {
        awaitReason("member: the node is not a member of its cluster");
      } finally {
        reported.complete(true);
      }
      await("a to be ready again")
          .atMost(Duration.ofSeconds(60))
          .until(() -> get("/ready").statusCode() == 200);

      await("a to report that it is back").atMost(SOON).until(() -> seen("back a"));
      await("b to see a up again").atMost(SOON).until(() -> other.nodes().available().size() == 2);
      try (OperatorClient asked =
          OperatorClient.of(other.self().address(), NodeSettings.defaults())) {
        assertThat(kinds(asked))
            .containsSubsequence("joined a", "up a", "down a", "back a", "up a");
      }
    }
  }

  /** A node can otherwise rejoin between two probes. */
  private static IncarnationListener delayingRejoinUntil(CompletableFuture<Boolean> released) {
    return new IncarnationListener() {
      @Override
      public void began(NodeInfo self) {}

      @Override
      public void ended(NodeInfo self) {
        released.join();
      }
    };
  }

  /** Turns red when load reports do not contain health issues, or other nodes do not keep them. */
  @Test
  void healthIssuesOfANodeAreVisibleOnOtherNodes() throws IOException {
    Path data = directory.resolve("data");
    start(in(data));
    try (Cusinart other =
            Cusinart.start(
                NodeSettings.defaults().withName("b").withSeeds(List.of(node().self().address())));
        OperatorClient asked = OperatorClient.of(other.self().address(), NodeSettings.defaults());
        OperatorClient own = OperatorClient.of(node().self().address(), NodeSettings.defaults())) {
      awaitReady();
      Path away = directory.resolve("away");
      Files.move(data, away);
      await("b to know the health issue of a")
          .atMost(SOON)
          .until(() ->
              checks(asked, "a").equals(List.of("data", "disk"))
                  || checks(asked, "a").equals(List.of("data")));
      assertThat(checks(asked, "b")).isEmpty();
      assertThat(kinds(own)).contains("joined a", "up a", "joined b", "not-ready a");

      Files.move(away, data);
      await("b to know that a is healthy").atMost(SOON).until(() -> checks(asked, "a").isEmpty());
      assertThat(kinds(own)).contains("well-again a");
    }
    await("a to see b leave").atMost(SOON).until(() -> seen("left b"));
  }

  private boolean seen(String what) {
    try (OperatorClient own = OperatorClient.of(node().self().address(), NodeSettings.defaults())) {
      return kinds(own).contains(what);
    }
  }

  private static List<String> kinds(OperatorClient asked) {
    return asked.events(0, Duration.ZERO).page().events().stream()
        .map(HealthFaultsTest::kind)
        .toList();
  }

  private static String kind(Event event) {
    return event.kind() + " " + event.node();
  }

  private static List<String> checks(OperatorClient asked, String node) {
    return asked.status().nodes().stream()
        .filter(line -> line.node().id().value().equals(node))
        .filter(line -> line.node().state() == NodeState.UP)
        .map(NodeLine::reasons)
        .flatMap(List::stream)
        .map(HealthIssue::check)
        .toList();
  }
}

package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.LocalClusterSettings;
import io.cusinart.cli.up.LocalClusterSupervisor;
import io.cusinart.cli.up.NodeProcessCommands;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Events and probes of real node processes. */
final class EventsIT extends CommandFixture {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static int readyStatus(Path directory, int node) {
    String at = ClusterFile.read(directory).nodes().get(node - 1).endpoints().get("http");
    if (at == null) {
      return 0;
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(
              HttpRequest.newBuilder(URI.create("http://%s/ready".formatted(at))).build(),
              HttpResponse.BodyHandlers.ofString())
          .statusCode();
    } catch (IOException failed) {
      return 0;
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }

  private static void awaitReady(Path directory, int node) {
    Awaitility.await("node-%d is ready".formatted(node))
        .atMost(TIMEOUT)
        .until(() -> readyStatus(directory, node) == 200);
  }

  private static void awaitEvent(JavaProcess followed, String kind, String text) {
    String _ =
        followed.awaitLine(
            line -> line.contains(" " + kind + " ") && line.contains(text), kind, TIMEOUT);
  }

  /**
   * Fails if the names of removed nodes are forgotten, so that no node is "back"; if the health
   * issues of a killed node remain; or if {@code --follow} ends with the node that it follows.
   */
  @Test
  @Tag("long")
  void eventsShowAKilledNodeAsSuspectedRemovedAndBack(@TempDir Path directory) throws Exception {
    NodeProcessCommands commands =
        new NodeProcessCommands(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"))
            .plusArgs(List.of("--http-port", "0"));
    LocalClusterSettings settings = LocalClusterSettings.of(3, directory, commands);
    String dir = directory.toString();
    try (LocalClusterSupervisor supervisor = LocalClusterSupervisor.start(settings);
        ProcessGroup group = ProcessGroup.open()) {
      supervisor.awaitAllUp(TIMEOUT);
      awaitReady(directory, 1);
      JavaProcess follower =
          group.start(
              JavaCommand.of(Main.class).quickJvm().withArgs("events", "--follow", "--dir", dir));
      awaitEvent(follower, "up", "node-3 is up");

      supervisor.kill("node-2");
      awaitEvent(follower, "suspected", "node-2 is suspected: ");
      awaitEvent(follower, "removed", "node-2 was removed");
      awaitEvent(follower, "back", "node-2 is back as a new incarnation");
      Awaitility.await("node-2 is up again in the log")
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(kindsAndNodes(dir))
                  // A quick restart may be back before the old incarnation is removed.
                  .containsSubsequence("joined node-1", "suspected node-2", "removed node-2")
                  .containsSubsequence("suspected node-2", "back node-2", "up node-2"));

      supervisor.kill("node-1");
      String _ =
          follower.awaitLine(
              line ->
                  line.matches("cusinart events: now showing the events recorded by node-[123]"),
              "the log of another node",
              TIMEOUT);
      awaitReady(directory, 1);
    }
  }

  @Test
  void failuresOutlastRoutineEventsWhoseLossIsReportedOnce() {
    try (Cusinart node = Cusinart.start(NodeSettings.defaults())) {
      for (int i = 0; i < 3_000; i++) {
        String state = i % 6 == 0 ? "failed" : "finished";
        node.services().recordEvent("program", "Job-" + i + "@node of ada: " + state);
      }

      assertThat(run("events", "--at", node.self().address())).as(err).isZero();
      assertThat(out.lines().filter(each -> each.endsWith("ada: failed"))).hasSize(500);
      assertThat(out).contains("Job-2999@");
      assertThat(err).containsOnlyOnce("events are no longer available");
    }
  }

  private List<String> kindsAndNodes(String directory) {
    assertThat(run("events", "--dir", directory, "--json")).as(err).isZero();
    return out.lines().map(EventsIT::kindAndNode).toList();
  }

  private static String kindAndNode(String line) {
    try {
      var event = JsonMapper.builder().build().readTree(line);
      return event.get("kind").asText() + " " + event.get("node").asText();
    } catch (JsonProcessingException broken) {
      throw new AssertionError(line, broken);
    }
  }

  @Test
  void eventsOfAnUnreachableNodeFailWithItsAddress() {
    assertThat(run("events", "--at", "127.0.0.1:1")).isEqualTo(1);
    assertThat(err).contains("no node answers at 127.0.0.1:1").hasLineCount(1);
  }

  @Test
  void nodeWithAnHttpPortInUseFailsToStartWithOneLine() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(run("node", "--name", "a", "--http-port", "" + taken.getLocalPort())).isEqualTo(1);
      assertThat(err)
          .contains("cannot listen on 127.0.0.1:" + taken.getLocalPort(), "--http-port")
          .hasLineCount(1);
    }
    assertThat(run("node", "--name", "a", "--http-port", "70000")).isEqualTo(2);
    assertThat(err).contains("must be 0 to 65535 but is 70000").hasLineCount(1);
  }
}

package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.dist.Installation.Started;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the previous release, and combines its tests, nodes and clients with today's archive. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class PreviousReleaseIT {

  private static final int NODES = 3;
  private static final Duration MODULE_TIMEOUT = Duration.ofMinutes(15);
  private static final Path CLIENT = Path.of("src/test/java/io/cusinart/dist/UpgradeClient.java");

  /** The node ports, followed by the ports of the probes. */
  private final List<Integer> ports = FreePorts.pick(2 * NODES);

  private final PreviousRelease previous;
  private final Installation today;

  PreviousReleaseIT(@TempDir Path directory) throws IOException, InterruptedException {
    previous = PreviousRelease.build(directory);
    today = new Installation(directory);
  }

  @AfterEach
  void stopProcesses() throws IOException {
    today.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"dataflow", "samples", "ddata-state", "sharding", "kvs-sample", "commit-log"})
  void itsTestsOfGuidesPassWithTodaysJars(String module) throws IOException, InterruptedException {
    List<String> classPath =
        previous.testClassPath(module, today.home()).stream().map(Path::toString).toList();
    List<String> excluded =
        Files.readAllLines(Path.of("../api/excluded-tests.txt")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .toList();
    var command = new ArrayList<>(List.of("env", "--chdir=" + previous.checkout().resolve(module)));
    command.addAll(
        JavaCommand.of(ReleasedTestRunner.class)
            .quickJvm()
            .plusJvmArgs("-ea", "-Xmx512m", "-Dcusinart.test.seed=1")
            .withClassPath(String.join(":", classPath))
            .withArgs(excluded)
            .commandLine());

    Started tests = today.exec(command.toArray(String[]::new));

    assertThat(tests.process().waitFor(MODULE_TIMEOUT)).as("%s", tests.output()).isTrue();
    tests.awaitExit(0);
    System.out.println(module + ": " + tests.awaitOutput("\\d+ tests passed").group());
  }

  @Test
  void itsNodesAreReplacedOneByOneUnderWritersOfBothReleasesAndNothingIsLost() throws IOException {
    // `submit` would compile the neighbors of the original too.
    Path folder = Files.createDirectories(today.work().resolve("client/io/cusinart/dist"));
    String submit =
        "submit --local --at %s %s "
            .formatted(
                addressOf(0),
                today.work().relativize(Files.copy(CLIENT, folder.resolve("UpgradeClient.java"))));
    var nodes = new ArrayList<Started>();
    for (int i = 0; i < NODES; i++) {
      nodes.add(startNode(previous.home(), i));
    }
    for (Started node : nodes) {
      node.awaitOutput(" is up at ");
    }
    List<Started> writers =
        List.of(
            run(previous.home(), submit + "write old"), run(today.home(), submit + "write new"));
    awaitFurtherRounds(writers);

    for (int i = 0; i < NODES; i++) {
      nodes.get(i).process().destroy();
      nodes.get(i).awaitExit(143);
      startNode(today.home(), i).awaitOutput(" is up at ");
      awaitReady(i);
      awaitFurtherRounds(writers);
      for (Path home : List.of(previous.home(), today.home())) {
        assertThat(run(home, "status --at " + addressOf((i + 1) % NODES)).awaitExit(0))
            .contains("n0", "n1", "n2");
      }
    }

    Files.createFile(today.work().resolve("stop"));
    for (Started writer : writers) {
      writer.awaitExit(0);
    }
    String check =
        "check old %s new %s".formatted(roundsOf(writers.getFirst()), roundsOf(writers.getLast()));
    System.out.println(check);
    for (Started reader :
        List.of(run(previous.home(), submit + check), run(today.home(), submit + check))) {
      assertThat(reader.awaitExit(0)).contains("old is complete", "new is complete");
    }
  }

  private String addressOf(int node) {
    return "127.0.0.1:" + ports.get(node);
  }

  private Started run(Path home, String arguments) throws IOException {
    Stream<String> launcher =
        Stream.of("env", "CUSINART_OPTS=-Xmx384m -XX:TieredStopAtLevel=1", home + "/bin/cusinart");
    return today.exec(
        Stream.concat(launcher, Stream.of(arguments.split(" ", -1))).toArray(String[]::new));
  }

  private Started startNode(Path home, int node) throws IOException {
    String name = "n" + node;
    Files.writeString(
        today.work().resolve(name + ".toml"),
        """
        node.seeds = ["%s", "%s", "%s"]
        node.services = ["kvs", "log", "files"]
        cluster.size = 3
        code.shipping = true
        kvs.port = 0
        log-service.port = 0
        files.port = 0
        """
            .formatted(addressOf(0), addressOf(1), addressOf(2)));
    return run(
        home,
        "node --name %s --data %s --config %s.toml --port %s --http-port %s"
            .formatted(name, name, name, ports.get(node), ports.get(NODES + node)));
  }

  private void awaitReady(int node) {
    URI probe = URI.create("http://127.0.0.1:%s/ready".formatted(ports.get(NODES + node)));
    HttpRequest request = HttpRequest.newBuilder(probe).timeout(Installation.TIMEOUT).build();
    try (var http = HttpClient.newHttpClient()) {
      await()
          .atMost(Installation.TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() ->
              assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                  .startsWith("ready"));
    }
  }

  private static long roundsOf(Started writer) throws IOException {
    return writer.output().lines().filter(line -> line.startsWith("round ")).count();
  }

  private static void awaitFurtherRounds(List<Started> writers) throws IOException {
    for (Started writer : writers) {
      writer.awaitOutput("(?m)^round %s$".formatted(roundsOf(writer) + 2));
    }
  }
}

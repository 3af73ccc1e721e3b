package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.cli.up.SupervisorClient;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessFailure;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** {@code cusinart up} in a process of its own, with commands against it. */
final class UpProcess implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofSeconds(150);

  /** The property by which the build speeds up the start of nodes. */
  private static final String AOT_CACHES = "test.aot-caches";

  private final ProcessGroup group = ProcessGroup.open();
  private final Path directory;
  private final JavaProcess process;

  UpProcess(Path directory, int nodes, String toml, String... options) throws IOException {
    this.directory = directory;
    Path file = Files.writeString(directory.resolve("cluster.toml"), toml);
    Stream<String> args =
        Stream.of("up", "--nodes", "" + nodes, "--dir", "" + directory, "--config", "" + file);
    this.process =
        group.start(
            JavaCommand.of(Main.class)
                .quickJvm()
                .withAotCache()
                .plusJvmArgs(
                    Stream.ofNullable(System.getProperty(AOT_CACHES))
                        .map(folder -> "-D" + AOT_CACHES + "=" + folder)
                        .toList())
                .withEnvironment("JAVA_TOOL_OPTIONS", "-Xmx192m -XX:TieredStopAtLevel=1")
                .withEnvironment("XDG_STATE_HOME", "" + directory)
                .withArgs(Stream.concat(args, Stream.of(options)).toList()));
    try {
      awaitLine(" up; `cusinart status");
    } catch (ProcessFailure failed) {
      close();
      throw failed;
    }
  }

  String awaitLine(String part) {
    return process.awaitLine(line -> line.contains(part), part, TIMEOUT);
  }

  CliResult run(String command) {
    return CliResult.of(
        Stream.concat(Stream.of(command.split(" ")), Stream.of("--dir", "" + directory))
            .toArray(String[]::new));
  }

  void awaitOutput(String command, String... parts) {
    Awaitility.await(command)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(run(command).out()).containsSubsequence(parts));
  }

  List<NodeStatus> nodes() {
    return ClusterFile.read(directory).nodes();
  }

  void injectFault(String fault, String node) {
    try (var up = new SupervisorClient(directory)) {
      up.injectFault(fault, node);
    }
  }

  Cusinart startClient() {
    return Cusinart.connect(
        ClusterToml.parse("client", "scheduling.strategy = 'round-robin'")
            .alone()
            .withName("client")
            .withSeeds(nodes().stream().map(NodeStatus::nodeEndpoint).toList()));
  }

  @Override
  public void close() {
    group.close();
  }
}

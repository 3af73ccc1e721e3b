package io.cusinart.cli.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.CliResult;
import io.cusinart.cli.Main;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A process of {@code up --nodes 3}. Unlike in other tests, its nodes have their default heaps and
 * compilers. Not thread-safe.
 */
final class RecipeCluster implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofSeconds(150);

  private final ProcessGroup group = ProcessGroup.open();
  private final Path directory;
  private final JavaProcess up;

  RecipeCluster(Path directory, Setup setup) throws IOException {
    this.directory = directory;
    var arguments = new ArrayList<>(List.of("up", "--nodes=3", "--dir=" + directory));
    // A killed worker cannot delete its temporary files.
    Path temporary = Files.createDirectory(directory.resolve("tmp"));
    arguments.add("--jvm-option=-Djava.io.tmpdir=" + temporary);
    arguments.add("--jvm-option=-XX:+EnableDynamicAgentLoading"); // For KillAgent.
    arguments.addAll(setup.prepareOptions(directory));
    up = group.start(command(arguments));
  }

  /** Returns the command line of {@code cusinart} with these arguments. */
  JavaCommand command(List<String> arguments) {
    return JavaCommand.of(Main.class)
        .quickJvm()
        .withAotCache()
        .plusJvmArgs("-Dtest.aot-caches=" + System.getProperty("test.aot-caches", ""))
        .withEnvironment("XDG_STATE_HOME", directory.toString())
        .withArgs(arguments);
  }

  Path directory() {
    return directory;
  }

  List<NodeStatus> nodes() {
    return ClusterFile.read(directory).nodes();
  }

  /** Returns the processes of the nodes, and those that they have started. */
  Stream<ProcessHandle> processes() {
    return ProcessHandle.of(up.pid()).stream().flatMap(ProcessHandle::descendants);
  }

  int portOf(int node, String service) {
    String address = Objects.requireNonNull(nodes().get(node).services().get(service), service);
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  /**
   * Waits until the nodes of {@code up} are running, and the cluster has this many ready workers.
   */
  void awaitWorkers(int count) {
    up.awaitLine(line -> line.contains("3 nodes are up"), "the start", TIMEOUT);
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          assertThat(nodes()).allMatch(RecipeCluster::isRunning);
          assertThat(run("status"))
              .contains(count + " of " + count + " workers")
              .doesNotContain("not ready");
        });
  }

  private static boolean isRunning(NodeStatus node) {
    Long pid = node.pid();
    return node.state() == NodeStatus.State.UP && pid != null && ProcessHandle.of(pid).isPresent();
  }

  /** Adds a fourth worker, which ends with the cluster. */
  void addWorker(String name, String label) {
    String seed = nodes().getFirst().nodeEndpoint();
    group.start(command(List.of("node", "--name", name, "--label", label, "--seed", seed)));
    awaitWorkers(4);
  }

  /** Runs a command against the cluster in this JVM, and returns its output. */
  String run(String... arguments) {
    Stream<String> words = Stream.concat(Stream.of(arguments), Stream.of("--dir=" + directory));
    CliResult result = CliResult.of(words.toArray(String[]::new));
    assertThat(result.status()).as("the status of %s", result).isZero();
    return result.out();
  }

  @Override
  public void close() {
    group.close();
  }
}

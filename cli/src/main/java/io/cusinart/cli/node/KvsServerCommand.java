package io.cusinart.cli.node;

import io.cusinart.core.joining.FormerMemberSeeds;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsPlugin;
import io.cusinart.kvs.KvsSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A preset of {@code node} with the service {@code kvs}. Runs until SIGTERM. */
@Command(
    name = "kvs-server",
    mixinStandardHelpOptions = true,
    description =
        "Runs a server of a replicated key-value store for Redis clients. The servers of a cluster"
            + " have one store.")
public final class KvsServerCommand implements Callable<Integer> {

  /** Difference between the port for Redis clients and that for other nodes, as Redis has it. */
  private static final int NODE_PORT_OFFSET = 10_000;

  private static final int MAX_PORT = 65_535;
  private static final Path DATA = Path.of("cusinart-kvs");

  @Option(
      names = "--resp-port",
      description =
          "Port for Redis clients; 0 picks a free one. Default: the configured port, or 6379.")
  private @Nullable Integer respPort;

  @Option(
      names = "--name",
      description =
          "Name of the node, unique in the cluster. Default: made of the host name and the port.")
  private @Nullable String name;

  @Option(
      names = "--node-port",
      description =
          "Port for other servers and for `cusinart kvs`. Default: the configured port, or that for"
              + " Redis clients and 10000, such as 16379.")
  private @Nullable Integer nodePort;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for the data, only for this node. Default: the configured one, or"
              + " cusinart-kvs/NAME.")
  private @Nullable Path data;

  @Option(
      names = "--memory",
      description = "Keeps the data in memory only: it is lost when most servers are.")
  private boolean memory;

  @Mixin private NodeOptions options = new NodeOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    options.load();
    if (memory && data != null) {
      throw new ParameterException(
          spec.commandLine(),
          "--memory keeps nothing in --data [%s]; leave out one of them".formatted(data));
    }
    KvsSettings settings = kvsSettings();
    NodeSettings node = nodeSettings(settings);
    String directory = node.kernel().data().directory();
    println(directory.isBlank() ? "Data is in memory only" : "Data is in " + directory);
    if (name == null
        && Path.of(directory).startsWith(DATA)
        && Files.notExists(Path.of(directory))) {
      reportOtherDirectories();
    }
    var store = new KvsPlugin(settings);
    NodeProcess process =
        options.start(
            node, Optional.of(new NodeProcess.OwnPlugin(store, store::close)), spec.commandLine());
    process.portOf("kvs").ifPresent(port -> println("Listening on port " + port));
    return process.awaitEnd();
  }

  /** Points to earlier data, since the default name changes with the host's name and the port. */
  private void reportOtherDirectories() {
    String[] others = DATA.toFile().list();
    if (others != null && others.length > 0) {
      println(
          "This directory is new. To continue with earlier data, give its name as --name: "
              + Stream.of(others).sorted().collect(Collectors.joining(", ")));
    }
  }

  private void println(String line) {
    spec.commandLine().getOut().println(line);
  }

  private KvsSettings kvsSettings() {
    KvsSettings settings = options.config().kvs();
    return respPort == null ? settings : settings.withPort(respPort);
  }

  /** Returns the settings of the node. Options take precedence over the configuration file. */
  private NodeSettings nodeSettings(KvsSettings kvs) {
    int port = kvs.access().port();
    String node = name == null ? DefaultNodeName.of("kvs", port) : name;
    NodeSettings settings = options.settings(node);
    settings = settings.withPort(nodePort == null ? nodePort(settings.port(), port) : nodePort);
    return FormerMemberSeeds.addTo(settings.withData(directory(settings, node)));
  }

  private static int nodePort(int configured, int port) {
    int usual = port + NODE_PORT_OFFSET;
    return configured != 0 || port == 0 || usual > MAX_PORT ? configured : usual;
  }

  /** Returns the data directory; empty if the data is kept in memory. */
  private String directory(NodeSettings settings, String node) {
    if (memory) {
      return "";
    }
    String configured = settings.kernel().data().directory();
    if (data != null) {
      return data.toString();
    }
    return configured.isBlank() ? DATA.resolve(node).toString() : configured;
  }
}

package io.cusinart.cli.node;

import io.cusinart.cli.options.ConfigOption;
import io.cusinart.core.joining.FormerMemberSeeds;
import io.cusinart.core.settings.NodeSettings;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the start of a node that a preset runs for one service with stored data. */
final class ServerOptions {

  /** Difference between the port of the service and that for other nodes, as Redis has it. */
  private static final int NODE_PORT_OFFSET = 10_000;

  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--name",
      description = "Name of the node, unique in the cluster. Default: SERVICE-HOST-PORT.")
  private @Nullable String name;

  @Option(
      names = "--node-port",
      description =
          "Port for other servers and for commands. Default: the configured port, or that of the service plus 10000.")
  private @Nullable Integer nodePort;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "This node's data directory. Default: the configured one, or cusinart-SERVICE/NAME.")
  private @Nullable Path data;

  @Mixin private NodeOptions options = new NodeOptions();

  private final String service;

  ServerOptions(String service) {
    this.service = service;
  }

  /** Prepares this process to run a node, and returns its configuration. Must be called first. */
  ConfigOption load() {
    options.load();
    return options.config();
  }

  /** Returns the value of {@code --data}, if it was given. */
  Optional<Path> data() {
    return Optional.ofNullable(data);
  }

  /** Returns the settings of the node. Options take precedence over the configuration file. */
  NodeSettings settings(int servicePort, boolean inMemory) {
    String node = name == null ? DefaultNodeName.of(service, servicePort) : name;
    NodeSettings settings = options.settings(node);
    settings =
        settings.withPort(
            nodePort == null ? usualNodePort(settings.port(), servicePort) : nodePort);
    return FormerMemberSeeds.addTo(settings.withData(inMemory ? "" : directory(settings, node)));
  }

  /**
   * Runs the node until it ends, and returns the exit status.
   *
   * @param notes lines to print when the service has started, before that with its port
   */
  int serve(NodeSettings node, NodeProcess.OwnPlugin plugin, CommandLine command, String... notes) {
    PrintWriter out = command.getOut();
    printDirectory(node, out);
    NodeProcess process = options.start(node, Optional.of(plugin), command);
    Stream.of(notes).forEach(out::println);
    process.portOf(service).ifPresent(port -> out.println("Listening on port " + port));
    return process.awaitEnd();
  }

  private Path root() {
    return Path.of("cusinart-" + service);
  }

  private int usualNodePort(int configured, int servicePort) {
    int usual = servicePort + NODE_PORT_OFFSET;
    return configured != 0 || servicePort == 0 || usual > MAX_PORT ? configured : usual;
  }

  private String directory(NodeSettings settings, String node) {
    String configured = settings.kernel().data().directory();
    if (data != null) {
      return data.toString();
    }
    return configured.isBlank() ? root().resolve(node).toString() : configured;
  }

  /**
   * Prints where the data is. Points to earlier data too, since the default name changes with the
   * host's name and the port.
   */
  private void printDirectory(NodeSettings node, PrintWriter out) {
    String directory = node.kernel().data().directory();
    out.println(directory.isBlank() ? "Data is in memory only" : "Data is in " + directory);
    String[] others = root().toFile().list();
    if (name == null
        && Path.of(directory).startsWith(root())
        && Files.notExists(Path.of(directory))
        && others != null
        && others.length > 0) {
      out.println(
          "This directory is new. To continue with earlier data, give its name as --name: "
              + Stream.of(others).sorted().collect(Collectors.joining(", ")));
    }
  }
}

package io.cusinart.cli.node;

import io.cusinart.core.joining.FormerMemberSeeds;
import io.cusinart.core.settings.NodeSettings;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The name, node port and data directory of a node that a preset starts for one service. */
record ServerIdentity(
    String service,
    int servicePort,
    @Nullable String name,
    @Nullable Integer nodePort,
    @Nullable Path data) {

  /** Difference between the port of the service and that for other nodes, as Redis has it. */
  private static final int NODE_PORT_OFFSET = 10_000;

  private static final int MAX_PORT = 65_535;

  private Path root() {
    return Path.of("cusinart-" + service);
  }

  /** Returns the settings of the node. Options take precedence over the configuration file. */
  NodeSettings settings(NodeOptions options, boolean inMemory) {
    String node = name == null ? DefaultNodeName.of(service, servicePort) : name;
    NodeSettings settings = options.settings(node);
    settings = settings.withPort(nodePort == null ? usualNodePort(settings.port()) : nodePort);
    return FormerMemberSeeds.addTo(settings.withData(inMemory ? "" : directory(settings, node)));
  }

  private int usualNodePort(int configured) {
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
  void printDirectory(NodeSettings node, PrintWriter out) {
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

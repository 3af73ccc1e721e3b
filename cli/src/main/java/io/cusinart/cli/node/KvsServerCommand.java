package io.cusinart.cli.node;

import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsPlugin;
import io.cusinart.kvs.KvsSettings;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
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
    var identity = new ServerIdentity("kvs", settings.access().port(), name, nodePort, data);
    NodeSettings node = identity.settings(options, memory);
    identity.printDirectory(node, spec.commandLine().getOut());
    var store = new KvsPlugin(settings);
    NodeProcess process =
        options.start(
            node, Optional.of(new NodeProcess.OwnPlugin(store, store::close)), spec.commandLine());
    process.portOf("kvs").ifPresent(port -> println("Listening on port " + port));
    return process.awaitEnd();
  }

  private void println(String line) {
    spec.commandLine().getOut().println(line);
  }

  private KvsSettings kvsSettings() {
    KvsSettings settings = options.config().kvs();
    return respPort == null ? settings : settings.withPort(respPort);
  }
}

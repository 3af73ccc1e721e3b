package io.cusinart.cli.node;

import io.cusinart.cli.options.ConfigOption;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsPlugin;
import io.cusinart.kvs.KvsSettings;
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
      names = "--memory",
      description = "Keeps the data in memory only: it is lost when most servers are.")
  private boolean memory;

  @Mixin private ServerOptions server = new ServerOptions("kvs");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    ConfigOption config = server.load();
    if (memory && server.data().isPresent()) {
      throw new ParameterException(
          spec.commandLine(),
          "--memory keeps nothing in --data [%s]; leave out one of them"
              .formatted(server.data().get()));
    }
    KvsSettings settings = respPort == null ? config.kvs() : config.kvs().withPort(respPort);
    NodeSettings node = server.settings(settings.access().port(), memory);
    var store = new KvsPlugin(settings);
    return server.serve(node, new NodeProcess.OwnPlugin(store, store::close), spec.commandLine());
  }
}

package io.cusinart.cli.node;

import io.cusinart.cli.options.ConfigOption;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.log.CommitLogPlugin;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.client.LogServiceSettings;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A preset of {@code node} with the service {@code log}. Runs until SIGTERM. */
@Command(
    name = "serve",
    mixinStandardHelpOptions = true,
    description =
        "Runs a server of the commit log, for HTTP and gRPC. The servers of a cluster have the"
            + " same logs.")
public final class LogServeCommand implements Callable<Integer> {

  @Option(
      names = "--port",
      description =
          "Port for HTTP and gRPC; 0 picks a free one. Default: the configured port, or 8080.")
  private @Nullable Integer port;

  @Option(
      names = "--acl",
      paramLabel = "FILE",
      description = "Permissions of clients, in lines such as `p, alice, *, produce`; needs --tls.")
  private @Nullable Path acl;

  @Mixin private ServerOptions server = new ServerOptions(LogConnection.NAME);

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    ConfigOption config = server.load();
    String section = LogServiceSettings.SECTION;
    Optional.ofNullable(port).ifPresent(each -> config.override(section + ".port", each));
    Optional.ofNullable(acl).ifPresent(each -> config.override(section + ".acl", each.toString()));
    var log = new CommitLogPlugin();
    config.check(log);
    NodeSettings node = server.settings(LogServiceSettings.from(config.values()).port(), false);
    return server.serve(node, new NodeProcess.OwnPlugin(log, log::close), spec.commandLine());
  }
}

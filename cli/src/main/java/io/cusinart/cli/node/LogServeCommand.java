package io.cusinart.cli.node;

import io.cusinart.core.settings.NodeSettings;
import io.cusinart.log.CommitLogPlugin;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.client.LogServiceSettings;
import java.io.PrintWriter;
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

  @Option(
      names = "--name",
      description = "Name of the node, unique in the cluster. Default: log-HOST-PORT.")
  private @Nullable String name;

  @Option(
      names = "--node-port",
      description =
          "Port for other servers and for `cusinart log`. Default: the configured port, or --port"
              + " plus 10000, such as 18080.")
  private @Nullable Integer nodePort;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "This node's data directory. Default: the configured one, or cusinart-log/NAME.")
  private @Nullable Path data;

  @Mixin private NodeOptions options = new NodeOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    options.load();
    Optional.ofNullable(port).ifPresent(each -> set("port", each));
    Optional.ofNullable(acl).ifPresent(each -> set("acl", each.toString()));
    var log = new CommitLogPlugin();
    options.config().check(log);
    int servicePort = LogServiceSettings.from(options.config().values()).port();
    var identity = new ServerIdentity(LogConnection.NAME, servicePort, name, nodePort, data);
    NodeSettings node = identity.settings(options, false);
    PrintWriter out = spec.commandLine().getOut();
    identity.printDirectory(node, out);
    NodeProcess process =
        options.start(
            node, Optional.of(new NodeProcess.OwnPlugin(log, log::close)), spec.commandLine());
    process.portOf(LogConnection.NAME).ifPresent(each -> out.println("Listening on port " + each));
    return process.awaitEnd();
  }

  private void set(String key, Object value) {
    options.config().override(LogServiceSettings.SECTION + "." + key, value);
  }
}

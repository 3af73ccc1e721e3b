package io.cusinart.cli.node;

import io.cusinart.core.settings.NodeSettings;
import io.cusinart.files.FilesPlugin;
import io.cusinart.files.FilesSettings;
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

/** A preset of {@code node} with the service {@code files}. Runs until SIGTERM. */
@Command(
    name = "serve",
    mixinStandardHelpOptions = true,
    description =
        "Runs a server of the file store, for S3 clients. The servers of a cluster have the same"
            + " objects.",
    footer = {
      "",
      "Clients need the key pair of CUSINART_FILES_ACCESS_KEY and CUSINART_FILES_SECRET_KEY.",
      "Without these, one is generated and written to files-credentials in the data directory."
    })
public final class FilesServeCommand implements Callable<Integer> {

  private static final String SERVICE = "files";

  @Option(
      names = "--port",
      description =
          "Port for S3 clients; 0 picks a free one. Default: the configured port, or 9000.")
  private @Nullable Integer port;

  @Option(
      names = "--name",
      description = "Name of the node, unique in the cluster. Default: files-HOST-PORT.")
  private @Nullable String name;

  @Option(
      names = "--node-port",
      description =
          "Port for other servers and for `cusinart files status`. Default: the configured port, or"
              + " --port plus 10000, such as 19000.")
  private @Nullable Integer nodePort;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "This node's data directory. Default: the configured one, or cusinart-files/NAME.")
  private @Nullable Path data;

  @Mixin private NodeOptions options = new NodeOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    options.load();
    Optional.ofNullable(port)
        .ifPresent(each -> options.config().override("cusinart.files.port", each));
    var files = new FilesPlugin();
    options.config().check(files);
    FilesSettings settings = FilesSettings.from(options.config().values());
    var identity = new ServerIdentity(SERVICE, settings.port(), name, nodePort, data);
    NodeSettings node = identity.settings(options, false);
    PrintWriter out = spec.commandLine().getOut();
    identity.printDirectory(node, out);
    NodeProcess process =
        options.start(
            node, Optional.of(new NodeProcess.OwnPlugin(files, files::close)), spec.commandLine());
    if (settings.accessKey().isEmpty()) {
      Path file = Path.of(node.kernel().data().directory(), FilesPlugin.CREDENTIALS_FILE);
      out.println("Keys for S3 clients are written to " + file);
    }
    process.portOf(SERVICE).ifPresent(each -> out.println("Listening on port " + each));
    return process.awaitEnd();
  }
}

package io.cusinart.cli.node;

import io.cusinart.cli.options.ConfigOption;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.files.FilesPlugin;
import io.cusinart.files.FilesSettings;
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

  @Option(
      names = "--port",
      description =
          "Port for S3 clients; 0 picks a free one. Default: the configured port, or 9000.")
  private @Nullable Integer port;

  @Mixin private ServerOptions server = new ServerOptions("files");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    ConfigOption config = server.load();
    Optional.ofNullable(port).ifPresent(each -> config.override("cusinart.files.port", each));
    var files = new FilesPlugin();
    config.check(files);
    FilesSettings settings = FilesSettings.from(config.values());
    NodeSettings node = server.settings(settings.port(), false);
    var plugin = new NodeProcess.OwnPlugin(files, files::close);
    if (!settings.accessKey().isEmpty()) {
      return server.serve(node, plugin, spec.commandLine());
    }
    Path keys = Path.of(node.kernel().data().directory(), FilesPlugin.CREDENTIALS_FILE);
    return server.serve(
        node, plugin, spec.commandLine(), "Keys for S3 clients are written to " + keys);
  }
}

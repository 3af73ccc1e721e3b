package io.cusinart.cli.backup;

import io.cusinart.cli.remote.Endpoint;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Restores what {@link BackupCommand} has copied. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Restores a backup into a cluster that has no data.",
      "Start producers and processors afterwards. Repeat the command to continue after an interruption."
    })
public final class RestoreCommand implements Runnable {

  @Parameters(paramLabel = "DIR", description = "The directory of `cusinart backup`.")
  private Path directory = Path.of("");

  @Mixin private Endpoint endpoint = new Endpoint();

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    try (var stores = new ClusterStores(endpoint)) {
      new ClusterRestore(
              new BackupFolder(directory), stores, new RestoreMarker(endpoint), out::println)
          .run();
    }
  }
}

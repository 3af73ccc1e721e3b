package io.cusinart.cli.hotspots;

import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Records all workers for some seconds, and prints where their time goes. */
@Command(
    name = "hotspots",
    mixinStandardHelpOptions = true,
    description = "Profiles all workers, shows the hottest lines, and writes a flame graph.")
public final class HotspotsCommand implements Callable<Integer> {
  private static final int MAX_SECONDS = 3_600;

  @Option(names = "--seconds", paramLabel = "N", description = "How long to record. Default: 10.")
  private int seconds = 10;

  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      description = "Where to create the folder of the files. Default: the working directory.")
  private Path parent = Path.of("");

  @Mixin private Endpoint endpoint = new Endpoint();
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    if (seconds < 1 || seconds > MAX_SECONDS) {
      throw new IllegalArgumentException(
          "--seconds must be 1 to %s but is %s".formatted(MAX_SECONDS, seconds));
    }
    PrintWriter err = spec.commandLine().getErr();
    var session = HotspotSession.start(endpoint, parent, spec.commandLine().getOut(), err);
    Runtime.getRuntime().addShutdownHook(new Thread(session::finish, "cusinart-hotspots"));
    err.printf("recording for %s s; Ctrl-C ends it sooner%n", seconds);
    session.awaitEnd(Duration.ofSeconds(seconds));
    return session.finish() ? ExitStatus.DONE : ExitStatus.FAILED;
  }
}

package io.cusinart.benchmarks;

import io.cusinart.benchmarks.files.FilesMeasurement;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench files}: compares the file store with SeaweedFS. */
@Command(
    name = "files",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the file store over S3, and SeaweedFS if `weed` is on the PATH.")
final class FilesBenchCommand implements Callable<Integer> {

  @Option(names = "--rounds", description = "Turns of each system; 0 for no comparison.")
  private int rounds = 3;

  @Option(names = "--seconds", description = "Least length of a measurement.")
  private int seconds = 5;

  @Option(
      names = "--large",
      paramLabel = "MIB",
      description = "Size of one large object; 0 for none.")
  private int largeMebibytes = 2_048;

  @Option(names = "--no-locality", description = "Leaves out the word count on five nodes.")
  private boolean noLocality;

  @Option(names = "--dir", description = "A directory on a disk with 25 GB of free space.")
  private Path data = Path.of(System.getProperty("java.io.tmpdir", "."));

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    RaftBenchCommand.requireRange("--seconds", seconds, 1, 60);
    RaftBenchCommand.requireRange("--rounds", rounds, 0, 100);
    RaftBenchCommand.requireRange("--large", largeMebibytes, 0, 5_120);
    System.setProperty("http.maxConnections", "16"); // The JDK would keep only five open.
    PrintWriter out = spec.commandLine().getOut();
    Consumer<String> progress = spec.commandLine().getErr()::println;
    var measurement = new FilesMeasurement(data, Duration.ofSeconds(seconds), progress);
    Machine.lines().forEach(each -> out.println("* " + each));
    out.println();
    if (rounds > 0) {
      Optional<Path> weed = findWeed();
      if (weed.isEmpty()) {
        progress.accept(
            "SeaweedFS is left out: `weed` (conda-forge: seaweedfs) is not on the PATH");
      }
      measurement.compare(rounds, weed).forEach(out::println);
    }
    if (largeMebibytes > 0) {
      out.println(measurement.measureLarge(largeMebibytes));
    }
    if (!noLocality) {
      out.println(measurement.measureLocality());
    }
    return 0;
  }

  private static Optional<Path> findWeed() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(each -> Path.of(each, "weed"))
        .filter(each -> Files.isRegularFile(each) && Files.isExecutable(each))
        .findFirst();
  }
}

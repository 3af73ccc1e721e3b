package io.cusinart.benchmarks;

import io.cusinart.benchmarks.cluster.ClusterConfig;
import io.cusinart.benchmarks.measure.Table;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.ReplicatedState;
import io.cusinart.state.journal.JournalMeasurement;
import io.cusinart.state.journal.JournalMeasurement.Figures;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code cusinart bench journal}: compares the rate of durable changes with that of a plain file.
 */
@Command(
    name = "journal",
    mixinStandardHelpOptions = true,
    description =
        "Measures changes of 100 bytes that get to the disk, against a file that is appended to.")
final class JournalCommand implements Callable<Integer> {

  private static final int[] IN_FLIGHT = {1, 64, 1_024};
  private static final double MAX_SECONDS = 60;

  @Option(
      names = "--seconds",
      defaultValue = "3",
      description = "Length of each measurement, 0.05 to 60. Default: ${DEFAULT-VALUE}.")
  private double seconds;

  @Option(
      names = "--dir",
      description = "On whose disk, in a folder that is removed. Default: the working directory.")
  private Path directory = Path.of("");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (!(seconds >= 0.05 && seconds <= MAX_SECONDS)) {
      throw new IllegalArgumentException("--seconds must be 0.05 to 60 but is " + seconds);
    }
    PrintWriter out = spec.commandLine().getOut();
    Machine.lines().forEach(out::println);
    out.println();
    var grid = new ArrayList<List<String>>();
    grid.add(List.of("", "in flight", "changes/s", "p50 µs", "p99 µs", "of the file's rate"));
    Path data = createDirectory();
    try (var node = LocalCluster.start(1, settings(data));
        var state = ReplicatedState.start(node.nodes().getFirst())) {
      for (int inFlight : IN_FLIGHT) {
        Duration time = Duration.ofNanos(Math.round(seconds * 1e9));
        Figures file = JournalMeasurement.ofFile(createDirectory(), inFlight, time);
        Figures journal = JournalMeasurement.ofJournal(createDirectory(), inFlight, time);
        Figures counters = JournalMeasurement.ofCounters(state, inFlight, time);
        grid.add(line("counters on disk", inFlight, counters, file));
        grid.add(line("journal", inFlight, journal, file));
        grid.add(line("plain file", inFlight, file, file));
      }
    } finally {
      JournalMeasurement.deleteDirectory(data);
    }
    Table.aligned(grid).forEach(out::println);
    out.flush();
    return 0;
  }

  private static NodeSettings settings(Path data) {
    return ClusterConfig.settings(Map.of()).withData(data.toString());
  }

  private Path createDirectory() throws IOException {
    return Files.createTempDirectory(directory, "journal");
  }

  private static List<String> line(String title, int inFlight, Figures figures, Figures file) {
    return List.of(
        title,
        Table.number(inFlight),
        Table.number(figures.perSecond()),
        Table.number(figures.p50Nanos() / 1_000.0),
        Table.number(figures.p99Nanos() / 1_000.0),
        String.format(Locale.ROOT, "%.2f", figures.perSecond() / file.perSecond()));
  }
}

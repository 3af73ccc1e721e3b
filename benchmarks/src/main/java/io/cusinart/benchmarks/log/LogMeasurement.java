package io.cusinart.benchmarks.log;

import io.cusinart.benchmarks.harness.LogPeerMain;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.benchmarks.measure.Table;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The measurements of {@code bench log}, each on new JVMs. Its methods block, and return lines of
 * Markdown. Immutable.
 *
 * @param directory a directory on the disk that is measured
 * @param progress receives a line at each step
 */
public record LogMeasurement(
    Duration length, Path directory, List<String> jvmArgs, Consumer<String> progress) {

  private static final double MEGA = 1e6;
  private static final Duration COPY_TIMEOUT = Duration.ofHours(1);

  private JavaCommand commandOf(String name, String heap) {
    return JavaCommand.of(LogPeerMain.class)
        .withName(name)
        .plusJvmArgs("-Xms" + heap, "-Xmx" + heap, "-XX:+UseSerialGC")
        .plusJvmArgs(jvmArgs);
  }

  /** Measures both systems in turns, or Cusinart alone without a class path of Kafka. */
  public List<String> compare(int servers, int rounds, Optional<String> kafkaClassPath) {
    JavaCommand cusinart = commandOf("Cusinart", "512m");
    Optional<JavaCommand> kafka = kafkaClassPath.map(commandOf("Kafka", "512m")::withClassPath);
    var ours = new ArrayList<List<Double>>();
    var theirs = new ArrayList<List<Double>>();
    for (int turn = 1; turn <= 2 * rounds; turn++) {
      if (turn % 4 < 2) { // Every second round is the other way round.
        ours.add(measure(cusinart, servers));
      } else {
        kafka.ifPresent(each -> theirs.add(measure(each, servers)));
      }
    }
    var grid = new ArrayList<List<String>>();
    grid.add(
        List.of(servers + (servers == 1 ? " server" : " servers"), "Cusinart", "Kafka", "ratio"));
    for (int row = 0; row < LogPeerMain.ROWS.size(); row++) {
      double own = medianOf(ours, row);
      double other = medianOf(theirs, row);
      grid.add(
          List.of(
              LogPeerMain.ROWS.get(row), format(0, own), format(0, other), format(2, own / other)));
    }
    return Table.markdown(grid, 1);
  }

  private static double medianOf(List<List<Double>> rounds, int row) {
    return Medians.of(rounds.stream().map(each -> each.get(row)).toList()).orElse(Double.NaN);
  }

  private static String format(int decimals, double value) {
    return Double.isNaN(value) ? "" : String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }

  private List<Double> measure(JavaCommand system, int servers) {
    try (var jvms = new LogJvms(system, directory, servers)) {
      var _ = jvms.serve(IntStream.range(0, servers));
      List<Double> figures = jvms.run("measure", servers, length.toNanos());
      progress.accept(
          "%s on %s: %s"
              .formatted(
                  system.name(), servers, figures.stream().map(each -> format(0, each)).toList()));
      return figures;
    }
  }

  /** Fills one server with a small heap, kills and restarts it, reads all, and adds a second. */
  public List<String> measureLarge(long bytes) throws InterruptedException {
    try (var jvms = new LogJvms(commandOf("Cusinart", "256m"), directory, 2)) {
      JavaProcess server = jvms.serve(IntStream.of(0)).getFirst();
      var _ = jvms.run("fill", 1, 1);
      long start = System.nanoTime();
      server = restart(jvms, server);
      double small = secondsSince(start);
      List<Double> filled = jvms.run("fill", 1, bytes);
      progress.accept("the log is filled");
      start = System.nanoTime();
      var _ = restart(jvms, server);
      double large = secondsSince(start);
      start = System.nanoTime();
      double read =
          jvms.run("read", 1, filled.getFirst().longValue()).getFirst() / secondsSince(start);
      long stored = sizeOfStores(jvms.directoryOf(0));
      var _ = jvms.serve(IntStream.of(1));
      start = System.nanoTime();
      while (sizeOfStores(jvms.directoryOf(1)) < stored) {
        if (secondsSince(start) > COPY_TIMEOUT.toSeconds()) {
          throw new MeasurementFailure("the second server has not copied the log within an hour");
        }
        Thread.sleep(Duration.ofMillis(200));
      }
      return List.of(
          "* a log of %s MB in a heap of 256 MiB, in records of 64 KiB: written at %s MB/s, read at %s MB/s"
              .formatted(
                  format(0, stored / MEGA),
                  format(0, filled.getLast() / MEGA),
                  format(0, read / MEGA)),
          "* from kill -9 to the first record read: %s s, against %s s with a small log"
              .formatted(format(1, large), format(1, small)),
          "* a new replica copies it at %s MB/s"
              .formatted(format(0, stored / MEGA / secondsSince(start))));
    }
  }

  private static JavaProcess restart(LogJvms jvms, JavaProcess server) {
    server.kill();
    server.awaitExit(Duration.ofMinutes(1));
    JavaProcess next = jvms.serve(IntStream.of(0)).getFirst();
    var _ = jvms.run("read", 1, 1);
    return next;
  }

  private static double secondsSince(long startNanos) {
    return (double) (System.nanoTime() - startNanos) / 1e9;
  }

  private static long sizeOfStores(Path directory) {
    File[] files = directory.toFile().listFiles();
    return files == null
        ? (directory.toString().endsWith(".store") ? directory.toFile().length() : 0)
        : Stream.of(files).mapToLong(each -> sizeOfStores(each.toPath())).sum();
  }
}

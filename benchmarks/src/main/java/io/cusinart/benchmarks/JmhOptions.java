package io.cusinart.benchmarks;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options and the output that the commands which run JMH share. */
final class JmhOptions {

  static final int MAX_COUNT = 100;
  private static final double MAX_SECONDS = 60;

  @Option(
      names = "--forks",
      description = "JVMs for each figure; 0 measures in this one. Default: ${DEFAULT-VALUE}.")
  int forks;

  @Option(
      names = "--iterations",
      description =
          "Measurements in each JVM, after as many to warm up. Default: ${DEFAULT-VALUE}.")
  int iterations;

  @Option(
      names = "--seconds",
      description = "Length of one, 0.05 to 60. Default: ${DEFAULT-VALUE}.")
  private double seconds = 1;

  JmhOptions(int defaultForks, int defaultIterations) {
    this.forks = defaultForks;
    this.iterations = defaultIterations;
  }

  Duration iteration() {
    return Duration.ofNanos(Math.round(seconds * 1e9));
  }

  /** Validates the options, then prints the machine and the lines of a measurement. */
  void report(PrintWriter out, Supplier<List<String>> measurement) {
    if (forks < 0 || forks > MAX_COUNT) {
      throw new IllegalArgumentException(
          "--forks must be 0 to %d but is %d".formatted(MAX_COUNT, forks));
    }
    if (iterations < 1 || iterations > MAX_COUNT) {
      throw new IllegalArgumentException(
          "--iterations must be 1 to %d but is %d".formatted(MAX_COUNT, iterations));
    }
    if (!(seconds >= 0.05 && seconds <= MAX_SECONDS)) {
      throw new IllegalArgumentException("--seconds must be 0.05 to 60 but is " + seconds);
    }
    Machine.lines().forEach(out::println);
    out.flush();
    List<String> lines = measurement.get();
    out.println();
    lines.forEach(out::println);
    out.flush();
  }
}

package io.cusinart.benchmarks;

import io.cusinart.benchmarks.engine.DashboardMeasurement;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures the cost of an open dashboard. */
@Command(
    name = "dashboard",
    mixinStandardHelpOptions = true,
    description = "Measures task throughput with an open dashboard, compared with none.")
final class DashboardBenchCommand implements Callable<Integer> {
  @Option(names = "--rounds", description = "Pairs of periods for each load. Default: 10.")
  private int rounds = 10;

  @Option(names = "--seconds", description = "Length of a period. Default: 4.")
  private int seconds = 4;

  @Option(
      names = "--browser",
      paramLabel = "PROGRAM",
      description =
          "A Chromium that shows the page on this machine. Without one, only the page's requests are sent.")
  private @Nullable String browser;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    BenchPlan.checkRange("--rounds", rounds, 1, 1_000);
    BenchPlan.checkRange("--seconds", seconds, 1, 600);
    PrintWriter out = spec.commandLine().getOut();
    Machine.lines().forEach(out::println);
    new DashboardMeasurement(rounds, Duration.ofSeconds(seconds), Optional.ofNullable(browser))
        .run(out::println);
    return 0;
  }
}

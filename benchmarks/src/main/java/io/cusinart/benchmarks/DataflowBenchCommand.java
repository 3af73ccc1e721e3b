package io.cusinart.benchmarks;

import io.cusinart.benchmarks.dataflow.DataflowMeasurement;
import io.cusinart.benchmarks.dataflow.DataflowReport;
import io.cusinart.benchmarks.peers.PeersBuild;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench dataflow}: compares datasets with Apache Spark and with plain loops. */
@Command(
    name = "dataflow",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures k-means, reduce by key and a join as datasets, and with Apache Spark.")
final class DataflowBenchCommand implements Callable<Integer> {

  @Option(names = "--size", paramLabel = "PERCENT", description = "Size of the inputs.")
  private int percent = 100;

  @Option(names = "--rounds", description = "Runs of each workload after its first.")
  private int rounds = 2;

  @Option(names = "--alone", description = "Leaves Spark out.")
  private boolean alone;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    RaftBenchCommand.requireRange("--size", percent, 1, 200);
    RaftBenchCommand.requireRange("--rounds", rounds, 1, 20);
    PrintWriter out = spec.commandLine().getOut();
    Consumer<String> progress = spec.commandLine().getErr()::println;
    Optional<String> spark =
        alone
            ? Optional.empty()
            : Optional.of(PeersBuild.classPathOf(ResultsFile.home(), "spark", progress));
    Machine.lines().forEach(each -> out.println("* " + each));
    var measurement = new DataflowMeasurement(percent, rounds, progress);
    var report =
        new DataflowReport(
            percent,
            measurement.runPlain(),
            measurement.runCusinart(),
            spark.isEmpty() ? List.of() : measurement.runSpark(spark.get()));
    out.println();
    report.lines().forEach(out::println);
    return report.wrongAnswers().isEmpty() ? 0 : 1;
  }
}

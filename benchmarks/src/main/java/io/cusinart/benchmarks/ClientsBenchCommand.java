package io.cusinart.benchmarks;

import io.cusinart.benchmarks.clients.ClientsReport;
import io.cusinart.benchmarks.clients.ConnectMeasurement;
import io.cusinart.benchmarks.engine.ThinClientMeasurement;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench clients}: measures programs that connect to a cluster. */
@Command(
    name = "clients",
    mixinStandardHelpOptions = true,
    description =
        "Measures the time to start a cluster and to connect against Hazelcast, the throughput of a thin client, and many clients at once.")
final class ClientsBenchCommand implements Callable<Integer> {

  private static final Duration THROUGHPUT_LENGTH = Duration.ofSeconds(3);

  @Option(
      names = "--rounds",
      defaultValue = "4",
      description = "Measurements for each median, 1 to 100. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Option(
      names = "--clients",
      defaultValue = "200",
      description = "Clients that are connected at once, 1 to 1000. Default: ${DEFAULT-VALUE}.")
  private int clients;

  @Option(
      names = "--arrivals",
      defaultValue = "20",
      description =
          "Clients that connect at the same time, 1 to 1000. They share this machine's cores with the workers. Default: ${DEFAULT-VALUE}.")
  private int arrivals;

  @Mixin private final ResultsOption resultsOption = new ResultsOption();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    Arguments.checkRange("--rounds", rounds, 1, 100);
    Arguments.checkRange("--clients", clients, 1, 1_000);
    Arguments.checkRange("--arrivals", arrivals, 1, 1_000);
    var lines =
        new ArrayList<>(
            List.of(
                "# bench clients --rounds %s --clients %s --arrivals %s"
                    .formatted(rounds, clients, arrivals),
                ""));
    Machine.lines().forEach(each -> lines.add("* " + each));
    lines.addAll(List.of("* commit: " + ResultsFile.currentCommit(), ""));
    PrintWriter err = spec.commandLine().getErr();
    var report = new ClientsReport(err::println);
    ConnectMeasurement.run(ResultsFile.home(), rounds, report, err::println);
    ThinClientMeasurement.run(rounds, THROUGHPUT_LENGTH, clients, arrivals, report);
    lines.addAll(report.lines());
    lines.forEach(spec.commandLine().getOut()::println);
    resultsOption.save(spec, lines);
    return report.failed() ? 1 : 0;
  }
}

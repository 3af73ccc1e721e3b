package io.cusinart.benchmarks;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.measure.ComparisonMethod;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import io.cusinart.benchmarks.peers.PeersBuild;
import io.cusinart.benchmarks.peers.PeersPlan;
import io.cusinart.benchmarks.peers.PeersReport;
import io.cusinart.benchmarks.peers.PeersResults;
import io.cusinart.benchmarks.peers.PeersRun;
import io.cusinart.benchmarks.peers.PeersSetup;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Options and procedure of the commands that compare this project with other systems. */
final class PeersOptions {

  @Option(
      names = "--rounds",
      description = "How often everything is measured. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Option(
      names = "--seconds",
      description =
          "Length of a measurement or job; bulk takes twice, idle four times as long."
              + " Default: ${DEFAULT-VALUE}.")
  private double seconds;

  @Option(names = "--only", paramLabel = "A,B", description = "Which systems. Default: all.")
  private @Nullable String only;

  @Mixin private final ResultsOption resultsOption = new ResultsOption();

  @Option(names = "--json", description = "Prints JSON in the place of the table.")
  private boolean json;

  /** Creates the options with the defaults of a command. */
  PeersOptions(int rounds, double seconds) {
    this.rounds = rounds;
    this.seconds = seconds;
  }

  /** Measures one system after another, and returns the exit status. Blocks. */
  int run(BenchmarkSuite suite, List<JobScenario> scenarios, CommandSpec spec)
      throws InterruptedException, IOException {
    return run(suite, scenarios, PeersSetup.standard(ComparisonMethod.SEQUENTIAL), spec);
  }

  /** Measures, prints and saves the results, and returns the exit status. Blocks. */
  int run(BenchmarkSuite suite, List<JobScenario> scenarios, PeersSetup setup, CommandSpec spec)
      throws InterruptedException, IOException {
    Path home = ResultsFile.home();
    Duration length = Duration.ofNanos(Math.round(seconds * 1e9));
    List<BenchmarkedSystem> systems =
        only == null ? BenchmarkedSystem.of(suite) : BenchmarkedSystem.parse(suite, only);
    var plan = new PeersPlan(suite, home, setup.columns(systems), rounds, length, scenarios, setup);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    var environment = new ArrayList<>(Machine.lines());
    environment.add("commit: " + ResultsFile.currentCommit());
    PeersBuild.buildIfNeeded(home, plan.systems(), err::println);
    PeersResults results = new PeersRun(plan, err::println).run();
    print(plan, environment, results, out);
    List<String> lines = PeersReport.markdown(plan, environment, results);
    String name =
        switch (suite) {
          case STATE_CLIENTS -> "state-clients";
          case STATE_GROWTH -> "state-growth";
          case TASK_COST -> "tasks-" + setup.members();
          default -> spec.name();
        };
    resultsOption.save(spec, name, lines);
    return results.failed() ? 1 : 0;
  }

  private void print(
      PeersPlan plan, List<String> environment, PeersResults results, PrintWriter out) {
    if (json) {
      out.println(PeersReport.json(plan, environment, results));
    } else {
      environment.forEach(out::println);
      plan.lines().forEach(out::println);
      out.println();
      PeersReport.lines(plan, results).forEach(out::println);
    }
    out.flush();
  }
}

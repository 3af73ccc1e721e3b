package io.cusinart.benchmarks;

import io.cusinart.benchmarks.counts.CostBudget;
import io.cusinart.benchmarks.counts.CountsMeasurement;
import io.cusinart.benchmarks.counts.CountsReport;
import io.cusinart.benchmarks.harness.OperationCost;
import io.cusinart.benchmarks.measure.OtherBuild;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench counts}: checks the cost of common operations against their budget. */
@Command(
    name = "counts",
    mixinStandardHelpOptions = true,
    description =
        "Counts the bytecodes and allocated bytes of common operations, and fails if they exceed their budget.")
final class CountsCommand implements Callable<Integer> {

  @Option(names = "--record", description = "Writes the counts to " + CostBudget.FILE + ".")
  private boolean record;

  @Option(names = "--hazelcast", description = "Also counts a no-op of Hazelcast.")
  private boolean hazelcast;

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description = "Also counts the build of Cusinart in this unpacked archive.")
  private @Nullable Path against;

  @Option(
      names = "--methods",
      paramLabel = "N",
      description =
          "Lists the N methods with the most bytecodes, or with --against those that differ most.")
  private int methods;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Arguments.checkRange("--methods", methods, 0, 10_000);
    Optional<OtherBuild> other = Optional.ofNullable(against).map(OtherBuild::new);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    Path file = ResultsFile.home().resolve(CostBudget.FILE);
    var measurement = new CountsMeasurement(ResultsFile.home());
    List<OperationCost> costs =
        measurement.countCusinart(BenchmarkedSystem.CUSINART.classPath(ResultsFile.home()));
    if (record) {
      err.println("written: " + Files.write(file, CostBudget.of(costs).lines()));
    }
    CostBudget budget = CostBudget.parse(Files.exists(file) ? Files.readAllLines(file) : List.of());
    var columns = new LinkedHashMap<>(Map.of("budget", budget));
    if (hazelcast) {
      columns.put("Hazelcast", CostBudget.of(measurement.countHazelcast(err::println)));
    }
    var others = new ArrayList<OperationCost>();
    if (other.isPresent()) {
      others.addAll(measurement.countCusinart(other.get().classPath()));
      columns.put("other build", CostBudget.of(others));
    }
    CountsReport.table(costs, columns).forEach(out::println);
    if (methods > 0) {
      costs.forEach(cost -> CountsReport.methods(cost, others, methods).forEach(out::println));
    }
    budget.savings(costs).forEach(out::println);
    List<String> violations = budget.violations(costs);
    violations.forEach(err::println);
    return violations.isEmpty() ? 0 : 1;
  }
}
